/** A channel's members for the API: all, or a selection. */

import type { ChannelMember } from '@holdfast/api/contract/channels'
import { isBuiltInSender } from '../../../state/built-in-programs.ts'
import type { ChannelRecord, Directory, PersonRecord } from '../../../state/directory.ts'
import { nameOrder } from '../../../state/directory-indexes.ts'
import { isUnassigned } from '../../../state/program-channels.ts'
import type { ChannelViews } from './channel-views.ts'

/** Sorting costs about this many times as much per person as filtering the sorted directory. */
const sortCost = 10

const displayOrder = (a: PersonRecord, b: PersonRecord): number =>
  a.displayName.localeCompare(b.displayName, 'en') || nameOrder(a, b)

export function sortedMembers(
  { people, peopleByNo }: Directory,
  { members }: ChannelRecord,
  order = displayOrder,
): PersonRecord[] {
  return members.size * sortCost > people.size
    ? people.sorted(order).filter(({ no }) => members.has(no))
    : [...members.keys()].flatMap((no) => peopleByNo.get(no) ?? []).sort(order)
}

/** The caller, if a member, and then the managers. */
export function callerAndManagers(
  { peopleByNo }: Directory,
  { members }: ChannelRecord,
  caller: PersonRecord,
): PersonRecord[] {
  const managers: PersonRecord[] = []
  members.forEach(({ role }, no) => {
    const person = role === 'manager' && no !== caller.no ? peopleByNo.get(no) : undefined
    if (person) managers.push(person)
  })
  return [...(members.has(caller.no) ? [caller] : []), ...managers.sort(nameOrder)]
}

export function memberViews(
  directory: Directory,
  views: ChannelViews,
  channel: ChannelRecord,
  people: readonly PersonRecord[],
): ChannelMember[] {
  const selected = people.length < channel.members.size ? people.map(({ id }) => id) : undefined
  const joinTimes = views.joinTimes.of(channel.id, selected)
  const receipts = views.receipts(channel.no, people)
  return people.map((person, index) => {
    const { role = 'member', via = null } = channel.members.get(person.no) ?? {}
    return {
      id: person.id,
      name: person.name,
      displayName: person.displayName,
      role,
      via: via === null ? null : (directory.groups.get(via)?.name ?? via),
      ...(isUnassigned(directory, person, channel) && { isUnassigned: true as const }),
      ...views.sources.ofMember(channel, person),
      ...(person.kind !== 'person' && { isProgram: true as const }),
      ...(person.can !== null && isBuiltInSender(directory, person.id) && { isBuiltIn: true as const }),
      ...(person.status === 'suspended' && { isSuspended: true as const }),
      joinedAt: joinTimes.get(person.id) ?? 0,
      delivered: receipts[index]?.delivered ?? 0,
      read: receipts[index]?.read ?? 0,
    }
  })
}
