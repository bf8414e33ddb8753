/** The channels that are set up for alarms, and their members who cannot be rung. */
import { setImmediate as nextTurn } from 'node:timers/promises'
import type { ChannelReach } from '@holdfast/api/contract/alarm-health'
import { isPager } from '@holdfast/api/contract/pager-link'
import { audienceOf } from '../../../../state/alarms/alarm-access.ts'
import type { AlarmRows } from '../../../../state/alarms/alarm-rows.ts'
import type { ChannelRecord, Directory, PersonRecord } from '../../../../state/directory.ts'
import { lastIssuedTokens } from '../../../../state/newest-token.ts'
import { hasRingingRules, postingChannels } from '../../../../state/program-channels.ts'
import type { Presence } from '../../../devices/presence/presence.ts'

export interface CoverageOptions {
  directory: Directory
  presence: Pick<Presence, 'reachOf'>
}

export interface Coverage {
  channels: ChannelRecord[]
  /** Named channels that ring at most 1 person. */
  sparse: ChannelReach[]
  recipients: number
  unreachable: PersonRecord[]
  /** IDs of the people with an approved pager. */
  pagerOwners: Set<string>
}

const collator = new Intl.Collator('en')

/** A partial sort, which needs about 1 comparison per person. */
export function firstByName(people: readonly PersonRecord[], limit: number): PersonRecord[] {
  const first: PersonRecord[] = []
  for (const person of people) {
    const index =
      first.findLastIndex((each) => collator.compare(each.displayName, person.displayName) <= 0) + 1
    if (index < limit) first.splice(index, 0, person)
    if (first.length > limit) first.pop()
  }
  return first
}

export function reachIn({ directory, presence }: CoverageOptions, channel: ChannelRecord) {
  const members = audienceOf(directory).members(channel.no)
  const unreachable = members.filter(
    (no) => presence.reachOf(directory.peopleByNo.get(no)?.id ?? '', channel) === null,
  )
  const view: ChannelReach = {
    id: channel.id,
    name: channel.name ?? '',
    recipients: members.length,
    reachable: members.length - unreachable.length,
  }
  return { members, unreachable, view }
}

/** A webhook's deadline is in its URL, so only a previous alarm shows that it rings. */
function alarmChannels(directory: Directory, rows: Pick<AlarmRows, 'hasAny'>): ChannelRecord[] {
  const { channels, people, settings } = directory
  const ids = new Set<string>()
  for (const { id, kind, archivedAt } of channels.values()) {
    if (kind === 'direct' || archivedAt !== null) continue
    const { steps, templates } = settings.get(`alarms.policy.${id}`)
    if (steps.length + templates.length > 0) ids.add(id)
    for (const target of steps.flatMap(({ targets }) => targets)) ids.add(target)
  }
  for (const programId of [...lastIssuedTokens(directory).keys(), settings.get('alerts.config').senderId]) {
    const program = people.get(programId ?? '')
    if (program?.status !== 'active') continue
    const hasRule = hasRingingRules(directory.sources.get(program.id))
    const rings = (channelNo: number) =>
      hasRule || (!program.can?.includes('device') && rows.hasAny({ channelNo, senderNo: program.no }))
    for (const { id, no, kind } of postingChannels(directory, program))
      if (kind !== 'direct' && rings(no)) ids.add(id)
  }
  return [...ids].flatMap((id) => channels.get(id) ?? []).filter(({ archivedAt }) => archivedAt === null)
}

/** Yields after each channel, so that large channels do not delay delivery. */
export async function readCoverage(
  options: CoverageOptions,
  rows: Pick<AlarmRows, 'hasAny'>,
): Promise<Coverage> {
  const { directory } = options
  const channels = alarmChannels(directory, rows)
  const [recipients, unreachable] = [new Set<number>(), new Set<number>()]
  const sparse: ChannelReach[] = []
  for (const channel of channels) {
    const reach = reachIn(options, channel)
    for (const no of reach.members) recipients.add(no)
    for (const no of reach.unreachable) unreachable.add(no)
    if (reach.view.reachable <= 1 && channel.kind !== 'direct') sparse.push(reach.view)
    await nextTurn()
  }
  const pagerOwners = new Set<string>()
  for (const device of directory.devices.values())
    if (device.status === 'approved' && isPager(device)) pagerOwners.add(device.personId)
  return {
    channels,
    sparse,
    pagerOwners,
    recipients: recipients.size,
    unreachable: [...unreachable].flatMap((no) => directory.peopleByNo.get(no) ?? []),
  }
}
