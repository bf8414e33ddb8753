/**
 * A diverged node stops serving, and replaces its state with another member's within seconds. The finding is kept in node.db
 * meanwhile, and written to the audit log once the node can write again, so that an operator investigates the cause.
 */
import * as z from 'zod'
import type { Authority } from '../../data/authority.ts'
import { systemActor } from '../../state/commands.ts'

/** Row of node_setting. */
const key = 'cluster.divergence'
const noteSchema = z.object({ index: z.number() })

export function rememberDivergence({ values }: Authority, index: number): void {
  values.note(key, { index })
}

/** Writes the stored divergence to the audit log. Call it once the log is writable. */
export async function noteDivergence({ folder, values, proposer }: Authority): Promise<void> {
  const row = values.read(key)
  if (row === null) return
  const note = noteSchema.safeParse(row.value)
  const { nodeId: node, nodeName: name } = folder.identity
  const { auditReplaced } = folder.installation
  if (note.success)
    await proposer.propose('cluster.noted', systemActor, {
      node,
      action: 'diverged',
      detail: { name, index: note.data.index, foundAt: row.writtenAt, auditKept: auditReplaced },
    })
  values.forget(key)
}
