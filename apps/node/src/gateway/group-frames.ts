import type { Directory } from '../state/directory.ts'
import type { Connection } from './connection.ts'

/** Tells a client when its user joins or leaves a group, so that it recognises the mentions of that group. */
export function tellGroups(
  connections: Iterable<Connection>,
  directory: Directory,
  changed: readonly string[],
): void {
  for (const connection of connections) {
    const { personId, groups } = connection
    const isMember = (id: string) => directory.groups.get(id)?.members.has(personId) ?? false
    if (connection.personNo === 0 || changed.every((id) => isMember(id) === groups.includes(id))) continue
    connection.groups = directory.groupIdsOf(personId)
    connection.send({ t: 'groups', groups: connection.groups })
  }
}
