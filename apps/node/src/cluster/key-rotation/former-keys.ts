/** Whether keys that removed nodes have still open something. */
import type Database from 'better-sqlite3'
import { systemActor } from '../../state/commands.ts'
import type { Directory } from '../../state/directory.ts'
import { stateIn } from '../../state/rotation.ts'

/** Reason of a removal after which nobody is waited for. */
export const stolenReason = 'stolen'

/**
 * Removals since the authority between the nodes was made, from the audit log, which every version writes alike: nodes that were
 * removed before an update count too. An authority can be begun more than once; the first time counts.
 */
export function removalsSince(db: Database.Database): { any: boolean; stolen: boolean } {
  const made = db
    .prepare(
      `WITH begun AS (
        SELECT seq, json_extract(event, '$.detail.authority') AS authority FROM audit_event
          WHERE action = 'cluster.authority-begun')
      SELECT max(
        (SELECT coalesce(max(seq), 0) FROM audit_event WHERE action = 'cluster.created'),
        (SELECT coalesce(min(seq), 0) FROM begun
          WHERE authority = (SELECT authority FROM begun ORDER BY seq DESC LIMIT 1)))`,
    )
    .pluck()
    .get() as number
  // A new node that could not join was given no key, and is removed by this program itself.
  const events = db
    .prepare(
      "SELECT event FROM audit_event WHERE action IN ('cluster.node-removed', 'cluster.recovered') AND seq > ? AND actor <> ?",
    )
    .pluck()
    .all(made, systemActor.id) as string[]
  const reasons = events.map(
    (event) => (JSON.parse(event) as { detail?: { reason?: string } }).detail?.reason,
  )
  return { any: events.length > 0, stolen: reasons.includes(stolenReason) }
}

/** Names of the members whose etcd still accepts the authority that removed nodes know. */
export function acceptFormerKeys({
  db,
  directory,
}: {
  db: Database.Database
  directory: Directory
}): string[] {
  const rotation = directory.settings.get('interconnect')
  const { any } = removalsSince(db)
  if (rotation === null && !any) return []
  const isSafe = (id: string) => rotation !== null && !any && stateIn(rotation, id) === 'switched'
  return [...directory.nodes.values()].filter(({ id }) => !isSafe(id)).map(({ name }) => name)
}
