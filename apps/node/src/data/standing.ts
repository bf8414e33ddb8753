import type { CoreLinkState } from '@holdfast/api/contract/frames'
import { inEnglish, msg } from '@holdfast/api/contract/node-text'
import type { Pace, StatusView } from '@holdfast/api/contract/overview'
import type { Text } from '@holdfast/api/contract/text-fields'
import type { EdgeLog } from '../edge/edge-log.ts'
import type { LinkState } from '../edge/link/link-status.ts'
import type { WorkerLog } from '../log/worker/worker-log.ts'
import type { PeerLinks } from '../peer/peer-links.ts'
import type { Clock } from '../platform/clock.ts'
import type { Holds } from './holds.ts'

/** Home, as an edge node knows it. */
export type RemoteCore = Pick<EdgeLog, 'find' | 'offline' | 'pending' | 'proven' | 'sign' | 'state'>

/** What people are told of the link to the core. */
export function coreLinkState({ isLive, since, waiting, refused, signInUntil }: LinkState): CoreLinkState {
  return {
    isConnected: isLive,
    ...(since !== null && { since }),
    waiting,
    ...(refused !== null && { refused: inEnglish(refused) }),
    ...(!isLive && since !== null && refused === null && { signInUntil }),
  }
}

/** What a process is in relation to the log. */
export interface Standing {
  /** What the overview says: `single` where no other node has the log. */
  readonly mode: StatusView['mode']
  /** Its clients know a balancer and reach nothing behind it: they are told neither of other nodes nor of the core. */
  readonly isGateway: boolean
  /** Whether this process does what one does for all: retention, checkpoints, scheduled backups. */
  leads(): boolean
  /** Whether a cluster member is still applying the entries from before its start. */
  isCatchingUp?(): boolean
  /** Why nothing can be changed now, in one line; null: it can. */
  readOnly(): Text | null
  /** Why this process must not serve, in one line; null: it may. */
  notReady(): Text | null
  /** Whether this node was removed from its facility, so that nothing on its disk will be delivered. */
  isRemoved(): boolean
  /** Id of the node that leads; null while none does, and on a single node. */
  leader(): string | null
  /** How many nodes vote, and how many of them were heard of lately; null on a single node. */
  voters(): { voters: number; healthy: number } | null
  /** How fast the etcd of each member answers and writes, this one included; none on a single node. */
  confirmations(): Pace['members']
  /** A client names the branch of its places, which may prove that the cluster was recovered without this node. */
  shown(timeline: string): void
  /** What is told to the other nodes, and heard of them; null on a single node. */
  readonly peers: Pick<PeerLinks, 'send' | 'sendTo' | 'on' | 'onStale' | 'onGone'> | null
  /** What decides for this node, which has no vote; null: it decides itself. */
  readonly remoteCore: RemoteCore | null
}

/** A node that has the log for itself. */
export const singleStanding = (holds: Holds): Standing => ({
  mode: 'single',
  isGateway: false,
  leads: () => true,
  readOnly: () => holds.reason,
  notReady: () => null,
  isRemoved: () => false,
  leader: () => null,
  voters: () => null,
  confirmations: () => [],
  shown: () => {},
  peers: null,
  remoteCore: null,
})

/** Another process of a node that is alone. What a service does for all, it does in the one process that has it. */
export const workerStanding = ({ peers }: Pick<WorkerLog, 'peers'>): Standing => ({
  mode: 'single',
  isGateway: false,
  leads: () => true,
  readOnly: () => null,
  notReady: () => null,
  isRemoved: () => false,
  leader: () => null,
  voters: () => null,
  confirmations: () => [],
  shown: () => {},
  peers,
  remoteCore: null,
})

/** A node that follows others, and takes what people write also while its line is cut. */
export const edgeStanding = (remoteCore: RemoteCore & Pick<EdgeLog, 'peers'>): Standing => ({
  mode: 'cluster',
  isGateway: false,
  leads: () => false,
  readOnly: () => remoteCore.state.refused,
  // A removed node learns of no revocation, so it must not serve its replica.
  notReady: () => remoteCore.state.refused,
  isRemoved: () => remoteCore.state.refused !== null,
  leader: () => null,
  voters: () => null,
  confirmations: () => [],
  shown: () => {},
  peers: remoteCore.peers,
  remoteCore,
})

/** So long a gateway keeps its clients while it looks for a node. Then it lets them go: the balancer may have another one for them. */
const gatewayGraceMs = 3000

/**
 * An edge node that keeps nothing.
 * @param coreReadOnly why the core node that it is connected to cannot write
 */
export function gatewayStanding(
  remoteCore: RemoteCore & Pick<EdgeLog, 'peers'>,
  clock: Pick<Clock, 'now'>,
  coreReadOnly: () => string | null,
): Standing {
  const why = (graceMs: number) => {
    const { isLive, since, refused } = remoteCore.state
    if (isLive || Math.abs(clock.now() - (since ?? 0)) < graceMs) return refused
    return refused ?? msg`This gateway has no connection to the core; nothing is lost.`
  }
  return {
    ...edgeStanding(remoteCore),
    isGateway: true,
    readOnly: () => why(0) ?? coreReadOnly(),
    notReady: () => why(gatewayGraceMs),
  }
}
