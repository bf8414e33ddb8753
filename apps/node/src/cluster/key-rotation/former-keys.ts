/** Determines whether any member still accepts the keys that removed nodes hold. */
import type Database from 'better-sqlite3'
import { systemActor } from '../../state/commands.ts'
import type { Directory } from '../../state/directory.ts'
import { type Rotation, stateIn } from '../../state/rotation.ts'

/** The removal reason that makes the CA rotation urgent, so that it does not wait for absent members. */
export const stolenReason = 'stolen'

/**
 * Finds the removals since a cluster CA was created. It reads the audit log, which every version writes in the same way, so removals
 * from before an update count too. If the rotation to one CA was begun several times, the first time counts.
 * @param rotation names the CA; null for the cluster's first. The database can already hold a later rotation than the caller knows.
 */
export function removalsSince(
  db: Database.Database,
  rotation: Rotation | null,
): { any: boolean; stolen: boolean } {
  const made = db
    .prepare(
      `SELECT max(
        (SELECT coalesce(max(seq), 0) FROM audit_event WHERE action = 'cluster.created'),
        (SELECT coalesce(min(seq), 0) FROM audit_event
          WHERE action = 'cluster.authority-begun' AND json_extract(event, '$.detail.authority') = ?))`,
    )
    .pluck()
    .get(rotation?.id ?? null) as number
  // Removals by the system are ignored: they concern nodes that failed to join, and so never received a key.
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

/** The names of the members whose etcd still trusts a CA that removed nodes have keys from. */
export function acceptFormerKeys({
  db,
  directory,
}: {
  db: Database.Database
  directory: Directory
}): string[] {
  const rotation = directory.settings.get('interconnect')
  const { any } = removalsSince(db, rotation)
  if (rotation === null && !any) return []
  const isSafe = (id: string) => rotation !== null && !any && stateIn(rotation, id) === 'switched'
  return [...directory.nodes.values()].filter(({ id }) => !isSafe(id)).map(({ name }) => name)
}
