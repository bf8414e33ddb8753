import * as z from 'zod'
import type { Authority } from '../../data/authority.ts'
import type { Actor } from '../../state/commands.ts'
import { signGeneration } from './signed-generation.ts'

const key = 'recovering'

const pendingSchema = z.object({
  generation: z.string(),
  index: z.int(),
  knownLoss: z.int(),
  actor: z.object({ id: z.string(), name: z.string(), remote: z.string() }),
})

/** A recovery that was begun and has yet to be written into the log. */
export interface PendingRecovery {
  generation: string
  index: number
  knownLoss: number
  actor: Actor
}

export function writePendingRecovery(core: Authority, pending: PendingRecovery): void {
  core.values.write(key, pending)
}

/** Records a pending recovery in the log, once the log is writable. Returns true if none is pending any more. */
export async function finishRecovery(
  core: Authority,
  cluster: { nodeId: string; generation: string; log: { readonly writable: boolean } },
): Promise<boolean> {
  const stored = core.values.read(key)
  if (stored === null) return true
  const parsed = pendingSchema.safeParse(stored.value)
  if (!cluster.log.writable) return false
  // The others returned between the decision to recover and the restart. The process after the restart records the recovery.
  if (core.folder.membership.read()?.generation !== cluster.generation) return false
  if (parsed.success && parsed.data.generation === cluster.generation) {
    const { actor, generation, index, knownLoss } = parsed.data
    await core.proposer.propose('cluster.recovered', actor, {
      generation,
      node: cluster.nodeId,
      index,
      knownLoss,
      branch: signGeneration(generation, core.folder.trust.node.key),
    })
  }
  core.values.remove(key)
  return true
}
