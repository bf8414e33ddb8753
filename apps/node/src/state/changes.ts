/**
 * When each record changed last: edge nodes ask what is newer than what they have, after any time away. Entries of channels
 * need no such note, because their sequences are dense, and marks carry the index themselves.
 */
import type { Applying } from './applying.ts'
import type { RecordKind } from './effects.ts'

/** Batches for which it is remembered that something is gone; a node that was away for longer gets every record again. */
export const keptBatches = 1_000_000
/** Old notes are removed after so many batches. */
const sweepEvery = 4096

/** Checkpoints stay with the nodes that vote, and branches have numbers of their own. Only live queries need the other kinds. */
const unnoted: ReadonlySet<RecordKind> = new Set([
  'checkpoint',
  'branch',
  'alarm_event',
  'device_detail',
  'credential',
  'file_use',
  'notice',
])

/** Part of the transaction of a batch, after its last command. */
export function noteChanges(applying: Applying): void {
  const noted = new Set<string>()
  for (const effect of applying.effects) {
    if (effect.e !== 'changed' || unnoted.has(effect.kind)) continue
    const { kind, id } = effect
    const key = `${kind} ${id}`
    if (noted.has(key)) continue
    noted.add(key)
    applying.run(
      'INSERT INTO change (kind, id, "index") VALUES (?, ?, ?) ON CONFLICT (kind, id) DO UPDATE SET "index" = excluded."index"',
      kind,
      id,
      applying.index,
    )
  }
  if (applying.index % sweepEvery === 0) forgetChanges(applying, applying.index - keptBatches)
}

/** Removes notes up to an index that nobody needs to have the present records: of what is gone, and gone for good. */
export function forgetChanges(applying: Pick<Applying, 'run' | 'get'>, until: number): void {
  const from = applying.get<{ changesFrom: number }>('SELECT changesFrom FROM applied')?.changesFrom ?? 0
  if (until <= from) return
  applying.run(
    `DELETE FROM change WHERE "index" > ? AND "index" <= ? AND (kind = 'messages' OR
     (kind = 'session' AND NOT EXISTS (SELECT 1 FROM session WHERE session.id = change.id)) OR
     (kind = 'wording' AND NOT EXISTS (SELECT 1 FROM wording
       WHERE sourceId = substr(change.id, 1, instr(change.id, ' ') - 1) AND wording.id = substr(change.id, instr(change.id, ' ') + 1))) OR
     (kind = 'set_aside' AND NOT EXISTS (SELECT 1 FROM set_aside
       WHERE personId = substr(change.id, 1, instr(change.id, ' ') - 1) AND clientId = substr(change.id, instr(change.id, ' ') + 1))))`,
    from,
    until,
  )
  applying.run('UPDATE applied SET changesFrom = ?', until)
}

/** At an edge node: notes a range of messages that the core has sent again, for the search index. The index is a local counter. */
export const noteResentSql = `INSERT OR REPLACE INTO change (kind, id, "index")
  VALUES ('messages', ?, (SELECT coalesce(max("index"), 0) + 1 FROM change))`
