/**
 * The way back of a state that a wrong clock stamped ahead: everything that carries a later time gets this one. Audit events
 * and checkpoints keep theirs, because hashes cover them; certificates end when they say.
 */

import { keptFrom } from './agreed-time.ts'
import type { Applying } from './applying.ts'
import { restampDuty } from './duty/restamp.ts'
import type { RecordKind } from './effects.ts'
import { messageKey } from './keys.ts'
import { idSql } from './record-key.ts'

/** Columns that say when something happened. Memory reads the records of the tables with a kind again. */
export const pastTimes: readonly { table: string; kind?: RecordKind; columns: readonly string[] }[] = [
  {
    table: 'person',
    kind: 'person',
    columns: ['createdAt', 'updatedAt', 'lastSeenAt', 'factorAskedAt', 'pastClosedAt', 'heldSince'],
  },
  { table: 'device', kind: 'device', columns: ['enrolledAt', 'decidedAt', 'lastSeenAt'] },
  { table: 'device_connection', columns: ['startedAt', 'endedAt'] },
  { table: 'session', kind: 'session', columns: ['createdAt', 'provenAt', 'usedAt'] },
  { table: 'group', kind: 'group', columns: ['createdAt'] },
  { table: 'channel', kind: 'channel', columns: ['lastAt', 'archivedAt', 'createdAt'] },
  { table: 'node', kind: 'node', columns: ['addedAt'] },
  { table: 'edge', kind: 'edge', columns: ['createdAt', 'joinedAt', 'metAt', 'awayAt'] },
  { table: 'former_edge', kind: 'former_edge', columns: ['removedAt', 'trustedAt', 'lostAt'] },
  { table: 'channel_member', columns: ['addedAt'] },
  { table: 'channel_group', columns: ['addedAt'] },
  { table: 'recovery_code', columns: ['createdAt', 'usedAt'] },
  { table: 'invitation', columns: ['createdAt', 'usedAt'] },
  { table: 'grant', columns: ['createdAt', 'usedAt'] },
  { table: 'setting', columns: ['updatedAt'] },
  { table: 'wording', kind: 'wording', columns: ['confirmedAt'] },
  { table: 'branch', columns: ['at'] },
  { table: 'set_aside', kind: 'set_aside', columns: ['at'] },
  {
    table: 'alarm',
    kind: 'alarm',
    columns: ['at', 'takenAt', 'firstTakenAt', 'closedAt', 'reportedAt', 'clearedAt'],
  },
  { table: 'acknowledgement', kind: 'acknowledgement', columns: ['at'] },
  { table: 'alarm_event', columns: ['lastAt'] },
  { table: 'factor', columns: ['createdAt', 'usedAt'] },
  { table: 'identity', columns: ['linkedAt', 'signedInAt'] },
  { table: 'file', columns: ['at'] },
  { table: 'file_key', columns: ['at'] },
  { table: 'browser', columns: ['at'] },
  { table: 'notice', columns: ['at'] },
]
/** What ends some time after it began, and keeps its length. */
export const spans = ['session', 'invitation', 'grant', 'edge'] as const

/** @returns how many entries carried a later time */
export function restamp(applying: Applying, at: number): number {
  for (const table of spans)
    applying.run(`UPDATE "${table}" SET expiresAt = ? + expiresAt - createdAt WHERE createdAt > ?`, at, at)
  // The start is part of the key, so these rows cannot all get the same time.
  applying.run('DELETE FROM device_connection WHERE startedAt > ?', at)
  const changed = new Map<string, [RecordKind, string]>()
  const note = (kind: RecordKind, rows: readonly { id: string }[]) => {
    for (const { id } of rows) changed.set(`${kind} ${id}`, [kind, id])
  }
  note('person', applying.all('UPDATE person SET lockedUntil = 0 WHERE lockedUntil > ? RETURNING id', at))
  const entries = restampEntries(applying, at)
  restampDuty(applying, at)
  for (const { table, kind, columns } of pastTimes)
    for (const column of columns) {
      const update = `UPDATE "${table}" SET "${column}" = ? WHERE "${column}" > ?`
      if (kind === undefined) applying.run(update, at, at)
      else note(kind, applying.all(`${update} RETURNING ${idSql(kind)} AS id`, at, at))
    }
  for (const [kind, id] of changed.values()) applying.changed(kind, id)
  return entries
}

function restampEntries(applying: Applying, at: number): number {
  const timeAt = (key: number) =>
    applying.get<{ at: number }>('SELECT at FROM message WHERE key = ?', key)?.at
  let entries = 0
  for (const channel of applying.directory.channels.values()) {
    // The first entry that is later than the time.
    const from = keptFrom({ ...channel, retentionDays: 0 }, at + 1, timeAt)
    const [first, last] = [messageKey(channel.no, from), messageKey(channel.no, channel.head)]
    const { changes } = applying.run(
      'UPDATE message SET at = ?, writtenAt = min(writtenAt, ?) WHERE key >= ? AND key <= ?',
      at,
      at,
      first,
      last,
    )
    if (changes > 0) applying.changed('messages', `${first}-${last}`)
    entries += changes
  }
  return entries
}
