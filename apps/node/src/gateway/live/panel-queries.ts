/** The dependencies of the chat's panels, dialogs and pages. Any member may open them, so topics name records where they can. */

import { allowed } from '@holdfast/api/contract/policy'
import { mayRead } from '../../state/conversation.ts'
import { channelId, dutyChanges, entriesOf, handovers } from './chat-queries.ts'
import type { Call, Declarations } from './declaration.ts'
import type { Topic } from './topics.ts'
import { sourceTopics } from './topics.ts'

/** For a list that every message or connection changes. */
export const busyListMs = 1_000
/** Mentions count against the user's time budget for searches. */
const mentionsMs = 2_000
/** Longer than the node caches receipts. */
const receiptsMs = 1_500

/** The presence of a channel's members. An outsider must not learn when it changes. */
function presenceIn({ directory, caller }: Call, reference: string): Topic[] {
  const channel = directory.findChannel(reference)
  if (channel === undefined || !mayRead(channel, directory.people.get(caller.personId)?.no ?? 0)) return []
  return [...channel.members.keys()].map((no) => `presence:${directory.peopleByNo.get(no)?.id}` as const)
}

const channelIdsOf = ({ directory, caller }: Call): string[] =>
  [...directory.channelsOf(directory.people.get(caller.personId)?.no ?? 0)].map(({ id }) => id)

/** The entries of a channel, and its members with their receipts. */
const membersOf = (call: Call, reference: string): Topic[] => [
  ...entriesOf(call, reference),
  `marks:${channelId(call, reference)}`,
  'person',
]

export const sessionsOf = ({ directory }: Call, personId: string): Topic[] => [
  `sessions:${personId}`,
  ...directory.sessionsOf(personId).map(({ id }) => `session:${id}` as const),
]

/** A list of channels shows the last entry of each. */
export const channelList = (call: Call<unknown, { rows: { id: string }[] }>): Topic[] => [
  'channel',
  'person',
  'setting:defaultChannels',
  'setting:policy',
  ...(call.result?.rows ?? []).map(({ id }) => `entries:${id}` as const),
]

const alarmTopics: Topic[] = ['alarm', 'alarm_recipients', 'acknowledgement', 'duty', 'silence', 'person']

export const panelQueries = {
  'auth.sessions': {
    on: (call) => {
      const { personId } = call.caller
      return [...sessionsOf(call, personId), `devices:${personId}`, `person:${personId}`, 'setting:policy']
    },
  },
  'oidc.offer': { on: () => ['setting:oidc'] },
  'pagers.mine': {
    on: ({ caller: { personId } }) => [
      `devices:${personId}`,
      `device_detail:${personId}`,
      `sessions:${personId}`,
      `presence:${personId}`,
      `memberships:${personId}`,
      'edge',
      'setting:domain',
      'setting:cluster.shared-address',
      'setting:certificate:',
    ],
    // The dialog that connects a phone waits for it.
    edgeIntervalMs: 2_000,
  },
  'people.list': {
    on: ({ caller, result }) => [
      'person',
      ...(result?.rows ?? []).map(({ id }) => `presence:${id}` as const),
      // Only an audit event reports a lockout.
      ...(allowed('people.get', caller.role) ? (['audit'] as const) : []),
    ],
    at: ({ result }) => result?.rows.map(({ lockedUntil }) => lockedUntil) ?? [],
  },
  'groups.list': {
    on: ({ caller }) => [
      'group',
      'person',
      ...(allowed('groups.addMembers', caller.role)
        ? (['channel', 'setting:policy', ...sourceTopics] as const)
        : []),
    ],
  },
  'presence.list': { on: () => ['presence', 'person', 'device'], delayMs: busyListMs, isLocal: true },
  'channels.list': { on: channelList },
  'channels.members': { on: (call) => [...membersOf(call, call.input.id), 'group'] },
  'messages.receipts': { on: (call) => membersOf(call, call.input.channel), delayMs: receiptsMs },
  'messages.mentions': {
    on: (call) => {
      const { personId } = call.caller
      return [
        `memberships:${personId}`,
        `preference:${personId}`,
        'person',
        'group',
        'messages',
        ...channelIdsOf(call).flatMap((id) => [`entries:${id}`, `marks:${id} ${personId}`] as const),
      ]
    },
    delayMs: mentionsMs,
  },
  'files.list': { on: (call) => [...entriesOf(call, call.input.channel), 'messages'], isLocal: true },
  'alarms.list': { on: ({ caller }) => [...alarmTopics, `memberships:${caller.personId}`] },
  'alarms.recipients': {
    on: (call) => [
      ...alarmTopics,
      ...membersOf(call, call.input.channel),
      ...presenceIn(call, call.input.channel),
      'edge',
    ],
    edgeIntervalMs: 3_000,
  },
  'alarms.timeline': {
    on: (call) => [
      ...alarmTopics,
      ...entriesOf(call, call.input.channel),
      'alarm_event',
      `memberships:${call.caller.personId}`,
    ],
    delayMs: busyListMs,
    edgeIntervalMs: 5_000,
  },
  'alarms.unreachable': {
    on: (call) => [
      `memberships:${call.caller.personId}`,
      `channel:${channelId(call, call.input.channel)}`,
      ...presenceIn(call, call.input.channel),
      'person',
      'edge',
    ],
    edgeIntervalMs: 10_000,
  },
  'alarmPolicy.get': { on: () => ['setting:alarms.policy.', 'duty', 'channel', 'person', 'edge'] },
  'duty.plan': {
    on: ({ caller }) => ['duty', `memberships:${caller.personId}`, 'person', 'group', 'edge'],
    at: dutyChanges,
  },
  'duty.shifts': { on: ({ caller }) => ['duty', `memberships:${caller.personId}`], at: handovers },
  'duty.calendar': {
    on: ({ caller }) => ['duty', 'setting:alarms.policy.', `memberships:${caller.personId}`, 'person'],
    at: (call) => [
      ...dutyChanges(call),
      call.result?.days[0]?.until,
      ...(call.result?.overrides ?? []).map(({ until }) => until),
    ],
  },
} satisfies Declarations
