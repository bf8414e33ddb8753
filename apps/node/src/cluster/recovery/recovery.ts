/** Recovers a cluster from a single survivor after a permanent loss of quorum. */
import type { RecoveryPlan } from '@holdfast/api/contract/cluster'
import { joinTexts, msg, type NodeText } from '@holdfast/api/contract/node-text'
import { withTexts } from '@holdfast/api/contract/text-fields'
import * as z from 'zod'
import type { Authority } from '../../data/authority.ts'
import type { KnownPeer } from '../../data/membership.ts'
import type { ClusterNode } from '../cluster-node.ts'
import { newestAt } from './newest-at.ts'

const askMs = 3000

const statusSchema = z.object({
  index: z.int(),
  state: z.string(),
  newestAt: z.number().nullable().default(null),
  loss: z.string().nullable().default(null),
})

/** Compares what the survivors have, and says what would be lost. */
export async function recoveryPlan(core: Authority, cluster: ClusterNode): Promise<RecoveryPlan> {
  const { log } = cluster
  const { folder, clock } = core
  const others = await Promise.all(
    cluster.peers().map(async (peer) => {
      // Without a quorum, the stored position is all that is known about an unreachable member.
      const known = cluster.positions.of(peer.nodeId)
      const status = await statusOf(cluster, peer)
      const { nodeId, name } = peer
      return {
        nodeId,
        name,
        index: Math.max(known?.entry ?? 0, status?.index ?? 0),
        reachable: status !== null,
        self: false,
        lastSeenAt: status === null ? (known?.at ?? null) : clock.now(),
        newestAt: status === null ? (known?.at ?? null) : status.newestAt,
        loss: status?.loss ?? null,
      }
    }),
  )
  const own = {
    nodeId: cluster.nodeId,
    name: folder.identity.nodeName,
    index: log.index,
    reachable: true,
    self: true,
    lastSeenAt: clock.now(),
    newestAt: newestAt(core),
    loss: cluster.check.loss,
  }
  const knownLoss = Math.max(0, ...others.map((o) => o.index - log.index))
  const lost = others.filter((o) => !o.reachable).length
  const whyNot = log.writable
    ? msg`The cluster has a quorum; no recovery is needed.`
    : (cluster.notReadyBecause ?? whyNotHere(own, others))
  return {
    facility: core.directory.settings.get('facility'),
    index: log.index,
    survivors: [own, ...others],
    knownLoss,
    possible: whyNot === null,
    ...withTexts({
      reason:
        whyNot ??
        msg`This node has the newest reachable state; ${lost} of ${others.length + 1} nodes are unreachable.`,
      warning: warningOf(knownLoss, lost),
    }),
  }
}

/** Returns null if the peer does not respond, in which case the plan treats it as lost. */
async function statusOf(
  cluster: ClusterNode,
  peer: KnownPeer,
): Promise<z.output<typeof statusSchema> | null> {
  using client = cluster.clientOf(peer)
  const status = await client.status({ timeoutMs: askMs }).catch(() => null)
  return statusSchema.safeParse(status).data ?? null
}

type Survivor = Pick<RecoveryPlan['survivors'][number], 'name' | 'index' | 'reachable' | 'loss'>

/** Reasons against continuing with this node alone, without a quorum. */
export function whyNotHere(
  own: Pick<Survivor, 'index' | 'loss'>,
  others: readonly Survivor[],
): NodeText | null {
  const there = others.filter((other) => other.reachable)
  const furthest = there.toSorted((a, b) => b.index - a.index)[0]
  if (furthest !== undefined && furthest.index > own.index)
    return msg`${furthest.name} has a newer entry (${furthest.index}; this node has ${own.index}); recover on that node.`
  const size = others.length + 1
  const voting = there.filter(({ loss }) => loss === null)
  const votes = voting.length + (own.loss === null ? 1 : 0)
  if (votes > size / 2)
    return msg`${votes} of ${size} nodes are reachable, which is a quorum: they resume automatically once they have elected a leader. If ${voting.map(({ name }) => name).join(', ')} can no longer participate, stop it and try again.`
  return null
}

function warningOf(knownLoss: number, lost: number): NodeText {
  const known =
    knownLoss > 0
      ? msg`${knownLoss} entries that another node held will be lost.`
      : msg`No known entry is missing on this node.`
  const unheard =
    lost === 1
      ? msg`Writes that only the missing node acknowledged in the last second before the failure will also be lost.`
      : msg`Writes that only the ${lost} missing nodes acknowledged in the last second before the failure will also be lost.`
  return joinTexts([
    known,
    ...(lost === 0 ? [] : [unheard]),
    msg`Keep the lost nodes off: if this node is down, 2 of them could accept messages on their own. Those messages return to their senders as undelivered when the nodes rejoin.`,
  ])
}
