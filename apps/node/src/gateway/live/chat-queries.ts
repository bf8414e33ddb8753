/** The dependencies of the queries that every open chat holds. Thousands of clients subscribe, so topics name records, not kinds. */

import { proofMs } from '@holdfast/api/contract/access'
import { knownNames } from '../../state/ca-change.ts'
import { staffFactorDeadline, staffWarningMs } from '../../state/factor-demand.ts'
import { sessionLife, sessionWarningAt } from '../../state/session-life.ts'
import type { Call, Declarations } from './declaration.ts'
import type { Topic } from './topics.ts'
import { sourceTopics } from './topics.ts'

/** A role's warnings look ahead by hours, and so begin without a handover. */
const dutyWarningsMs = 5 * 60_000
/** Longer than the node caches receipt counts. */
const receiptCountsMs = 1_500

export const handovers = ({ roster }: Call): number[] =>
  roster.roles().map((role) => roster.upcoming(role)[0].until)

export const dutyChanges = (call: Call): number[] =>
  call.roster.roles().length === 0 ? [] : [...handovers(call), call.now + dutyWarningsMs]

/** Inputs name a channel by its ID or its name. */
export const channelId = ({ directory }: Call, reference: string): string =>
  directory.findChannel(reference)?.id ?? reference

/** Access to a channel, and the entries that are in it. */
export function entriesOf(call: Call, reference: string): Topic[] {
  const id = channelId(call, reference)
  return [`memberships:${call.caller.personId}`, `channel:${id}`, `entries:${id}`]
}

function membershipOf(call: Call, reference: string): Topic[] {
  const { directory, caller } = call
  const id = channelId(call, reference)
  const membership = directory.channels.get(id)?.members.get(directory.people.get(caller.personId)?.no ?? 0)
  return [
    `memberships:${caller.personId}`,
    `channel:${id}`,
    'person',
    'group',
    'setting:defaultChannels',
    'setting:policy',
    ...sourceTopics,
    // These decide whether a manager may archive the channel.
    ...(membership?.role === 'manager' ? (['alarm', 'setting'] as const) : []),
  ]
}

export const chatQueries = {
  'auth.me': {
    on: ({ caller: { sessionId, personId } }) => [
      `session:${sessionId}`,
      `person:${personId}`,
      `devices:${personId}`,
      `preference:${personId}`,
      'setting:policy',
      'setting:domain',
      'setting:cluster.shared-address',
      'group',
      'node',
      'peers',
    ],
    at: ({ caller, directory }) => {
      const session = directory.sessions.get(caller.sessionId)
      if (session === undefined) return []
      const provenAt = session.provenAt ?? session.createdAt
      const { expiresAt } = sessionLife(directory, session)
      const person = directory.people.get(caller.personId)
      const deadline = person && staffFactorDeadline(directory, person)
      const factorTimes = [
        caller.factorDue?.until,
        ...(deadline ? [deadline - staffWarningMs, deadline] : []),
      ]
      return [sessionWarningAt(directory, session), expiresAt, provenAt + proofMs, ...factorTimes]
    },
  },
  'setup.state': {
    on: () => [
      'setting:facility',
      'setting:domain',
      'setting:policy',
      'setting:cluster.shared-address',
      'setting:certificate:',
      'setting:certificate.files',
      'certificates',
    ],
  },
  'ca.check': {
    on: ({ caller, directory, now }) => [
      'setting:ca',
      'setting:domain',
      ...(knownNames(directory, now).isOverlap ? [`session:${caller.sessionId}` as const] : []),
    ],
    at: ({ directory }) => [directory.settings.get('ca')?.endsAt],
  },
  'factors.mine': { on: ({ caller: { personId } }) => [`person:${personId}`, `credential:${personId}`] },
  /** Only staff hold it. */
  'alerts.list': {
    on: () => ['alert', 'setting:alerts.mutes', 'channel', 'device', 'person', 'files', 'messages'],
    at: ({ result }) => result?.alerts.map(({ mutedUntil }) => mutedUntil) ?? [],
  },
  'notices.list': { on: ({ caller }) => [`notice:${caller.personId}`] },
  'devices.mine': {
    on: ({ caller: { personId }, result = [] }) => [
      `devices:${personId}`,
      `device_detail:${personId}`,
      `person:${personId}`,
      ...result.flatMap(({ id }) => [`device:${id}`, `presence:${personId}`] as const),
    ],
  },
  'presence.states': {
    on: ({ input }) => input.people.map((id) => `presence:${id}` as const),
    isLocal: true,
  },
  'profiles.get': {
    on: (call) => [
      ...(call.input.authorsOf === undefined ? [] : entriesOf(call, call.input.authorsOf)),
      ...[...(call.input.ids ?? []), ...(call.result ?? []).map(({ id }) => id)].map(
        (id) => `profile:${id}` as const,
      ),
    ],
    at: ({ result = [] }) => result.map(({ profile }) => profile?.status?.until),
    isLocal: true,
  },
  'people.names': { on: () => ['person'] },
  'channels.mayCreate': { on: () => ['setting:policy'] },
  'channels.membership': { on: (call) => membershipOf(call, call.input.id) },
  'messages.marks': {
    on: (call) => {
      const id = channelId(call, call.input.channel)
      // A large channel's list is empty, whatever its members read.
      return [...membershipOf(call, id), ...(call.result?.length === 0 ? [] : [`marks:${id}` as const])]
    },
  },
  'channels.get': {
    on: (call) => [
      ...membershipOf(call, call.input.id),
      `entries:${call.input.id}`,
      `marks:${call.input.id}`,
    ],
  },
  'messages.receiptCounts': {
    on: (call) => [...entriesOf(call, call.input.channel), `marks:${channelId(call, call.input.channel)}`],
    delayMs: receiptCountsMs,
  },
  'messages.setAside': { on: ({ caller }) => [`set_aside:${caller.personId}`] },
  'messages.undeliveredOfPrograms': { on: () => ['set_aside'] },
  'alarms.faults': {
    on: (call) => {
      const { caller, directory } = call
      const kind = call.input?.limit === 0 ? 'fault_counts' : 'faults'
      const ended = call.result?.faults.filter(({ state }) => state === 'ended') ?? []
      const channels = [...directory.channelsOf(directory.people.get(caller.personId)?.no ?? 0)]
      return [
        `memberships:${caller.personId}`,
        'silence',
        'setting:alarms.policy.',
        ...channels.map(({ id }) => `${kind}:${id}` as const),
        ...(kind === 'faults' ? (['person'] as const) : []),
        // An edit or a deletion does not change an alarm that has ended.
        ...ended.map(({ channel }) => `entries:${channel}` as const),
      ]
    },
    at: ({ result }) => [result?.changesAt],
    isLocal: true,
  },
  'alarmPolicy.templates': {
    on: ({ caller, result }) => [
      `memberships:${caller.personId}`,
      'setting:alarms.policy.',
      // Each template counts its recipients.
      ...(result?.templates ?? []).flatMap(({ channel }) => [`channel:${channel}`, 'person'] as const),
    ],
  },
  'duty.list': {
    on: ({ caller }) => ['duty', 'setting:alarms.policy.', `memberships:${caller.personId}`],
    at: dutyChanges,
  },
  'duty.mine': {
    on: ({ caller }) => ['duty', `memberships:${caller.personId}`],
    at: handovers,
    isLocal: true,
  },
  'silences.list': {
    on: ({ caller, result }) => [
      'silence',
      `memberships:${caller.personId}`,
      // Each silence names its author and source, and counts its open alarms.
      ...(result?.silences.length ? (['alarm', 'person'] as const) : []),
    ],
    at: ({ result }) => result?.silences.map(({ until }) => until) ?? [],
  },
} satisfies Declarations
