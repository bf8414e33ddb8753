/**
 * A node whose state differs serves nobody and takes that of another one within seconds. What it found stays in node.db
 * meanwhile, and goes into the audit log as soon as the node may write again: somebody has to ask why.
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

/** Writes the remembered difference into the log, once it accepts changes. */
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
