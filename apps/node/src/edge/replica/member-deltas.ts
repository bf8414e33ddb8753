import type Database from 'better-sqlite3'
import type { WireRecord } from '../link/protocol.ts'

/** Stores the changed members of a channel or group, and returns their IDs. */
export function storeMemberDeltas(
  prepare: (sql: string) => Database.Statement,
  [, kind, id, deltas]: Extract<WireRecord, { 0: 'members' }>,
): string[] {
  return deltas.flatMap(([no, role, from = 1]) => {
    const person = prepare('SELECT id FROM person WHERE no = ?').get(no) as { id: string } | undefined
    if (person === undefined) return []
    const run = (sql: string, ...values: unknown[]) => prepare(sql).run(id, person.id, ...values)
    if (kind === 'group') {
      run('DELETE FROM group_member WHERE groupId = ? AND personId = ?')
      if (role) run('INSERT INTO group_member (groupId, personId) VALUES (?, ?)')
    } else {
      run('DELETE FROM channel_member WHERE channelId = ? AND personId = ?')
      run('DELETE FROM reads_from WHERE channelId = ? AND personId = ?')
      if (role)
        run('INSERT INTO channel_member (channelId, personId, role, addedAt) VALUES (?, ?, ?, 0)', role)
      if (from > 1) run('INSERT INTO reads_from (channelId, personId, seq) VALUES (?, ?, ?)', from)
    }
    return [person.id]
  })
}
