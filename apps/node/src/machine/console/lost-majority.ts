import type { ClusterRecover, RecoveryPlan } from '@holdfast/api/contract/cluster'
import { giveProof } from '../../trust/local-proof.ts'
import type { LocalNode } from '../local-node.ts'
import type { Dialogue } from './dialogue.ts'

/** It asks the other nodes, and gives each a few seconds. */
const patienceMs = 30_000

/** Lets somebody at the machine's screen go on with this node alone: without a majority nobody can sign in. */
export async function goOnAlone(
  { node, dataDir }: { node: Pick<LocalNode, 'mutate'>; dataDir: string },
  { ask, tell }: Pick<Dialogue, 'ask' | 'tell'>,
): Promise<void> {
  const call = async (decided?: ClusterRecover) => {
    const input = { proof: await giveProof(dataDir), decided }
    return (await node.mutate('cluster.recoverAsRoot', input, patienceMs)) as RecoveryPlan
  }
  const { survivors, possible, reason, warning, facility, index } = await call()
  if (!possible) return tell(reason)
  const nodes = survivors.map(
    (each) => `${each.name}: newest entry ${each.index}${each.reachable ? '' : ', unreachable'}`,
  )
  const typed = await ask(
    [
      'Use this only if the other nodes are permanently lost.\nIf you can start them again, do so: nothing is lost.',
      ...nodes,
      reason,
      warning,
      `To continue with this node alone, type the facility's name, ${facility}.\nPress Enter to cancel`,
    ].join('\n'),
  )
  if (typed !== facility) return
  await call({ confirm: typed, index })
  await tell(
    'The node is restarting as the only member. On each other machine, choose\nCheck and recover, then Rejoin or restore.',
  )
}
