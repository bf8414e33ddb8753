/** The channels and users of edge nodes. Only a core node has the records that these functions read. */
import { wasShownOn } from './apply/session-locations.ts'
import type { ChannelRecord, Directory, EdgeRecord } from './directory.ts'
import { isUnfinishedImport } from './imports/imported.ts'

/** Whether an edge node gets a channel: one that was named, or one in which people of a named group are. */
export function isInScope(
  { groups, people, peopleByNo }: Pick<Directory, 'groups' | 'people' | 'peopleByNo'>,
  scope: Pick<EdgeRecord, 'channels' | 'groups'>,
  { id, members, archivedAt }: Pick<ChannelRecord, 'id' | 'members' | 'archivedAt'>,
): boolean {
  // Once it is finished, its history is backfilled within the link's quota instead of delaying live messages.
  if (isUnfinishedImport({ archivedAt })) return false
  if (scope.channels === null && scope.groups === null) return true
  if (scope.channels?.has(id)) return true
  for (const groupId of scope.groups ?? []) {
    const group = groups.get(groupId)?.members
    if (group === undefined) continue
    if (group.size < members.size) {
      for (const personId of group) if (members.has(people.get(personId)?.no ?? 0)) return true
    } else for (const no of members.keys()) if (group.has(peopleByNo.get(no)?.id ?? '')) return true
  }
  return false
}

/** Whether a member who is signed in at an edge node has the channel there. Direct conversations follow their members. */
export const isServedAt = (directory: Directory, edge: EdgeRecord, channel: ChannelRecord): boolean =>
  edge.isRelay || channel.kind === 'direct' || isInScope(directory, edge, channel)

/** The edge nodes that have joined and keep working during an outage. */
export const sitesOf = ({ edges }: Directory): EdgeRecord[] =>
  [...edges.values()].filter(({ key, isRelay, isGateway }) => key !== null && !isRelay && !isGateway)

/** The active people who have used a current session or a pager at an edge node, by number. */
export function peopleAt({ sessions, people }: Directory, { id }: EdgeRecord): Set<number> {
  const found = new Set<number>()
  for (const session of sessions.values()) {
    const person = wasShownOn(session, id) ? people.get(session.personId) : undefined
    if (person?.kind === 'person' && person.status === 'active') found.add(person.no)
  }
  return found
}
