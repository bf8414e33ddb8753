import { setTimeout as sleep } from 'node:timers/promises'
import type { KnownPeer } from '../../data/membership.ts'
import type { EtcdLog } from '../../log/etcd/etcd-log.ts'
import type { Logger } from '../../platform/logger.ts'

/** Between rounds over all peers, ms. */
const againMs = 2000

export interface RestorerOptions {
  /** The members to ask, in order of preference. */
  peers: () => KnownPeer[]
  /** Downloads a verified snapshot of that member and makes it ready for the next start. */
  download: (peer: KnownPeer, signal: AbortSignal) => Promise<{ index: number; bytes: number }>
  logger: Logger
  /** A snapshot is ready: the node restarts with it. */
  onReady: (from: KnownPeer) => void
}

/** Replaces this node's state with a snapshot from another member. It retries until one provides it. */
export class Restorer {
  private readonly o: RestorerOptions
  private readonly abort = new AbortController()
  private running = false
  problem: string | null = null

  constructor(options: RestorerOptions) {
    this.o = options
  }

  get active(): boolean {
    return this.running
  }

  async start(reason: string): Promise<void> {
    if (this.running) return
    this.running = true
    const { logger, peers, download, onReady } = this.o
    logger.warn({ reason }, 'copying the state from another node')
    while (!this.abort.signal.aborted) {
      for (const peer of peers()) {
        if (this.abort.signal.aborted) return
        try {
          const { index, bytes } = await download(peer, this.abort.signal)
          logger.info({ from: peer.name, index, bytes }, 'received a snapshot from another node')
          onReady(peer)
          return
        } catch (error) {
          this.problem = error instanceof Error ? error.message : String(error)
          logger.warn({ err: error, from: peer.name }, 'could not get a snapshot; trying the next node')
        }
      }
      await sleep(againMs)
    }
  }

  stop(): void {
    this.abort.abort()
  }
}

/** Sorts live, online peers first, and among them those whose state chain agrees. */
export function bestFirst(
  peers: readonly KnownPeer[],
  { chains, reports }: Pick<EtcdLog, 'chains' | 'reports'>,
): KnownPeer[] {
  const rank = ({ nodeId }: KnownPeer) =>
    (reports.alive(nodeId) && reports.of(nodeId)?.state === 'online' ? 0 : 2) +
    (chains.agreement(nodeId) ? 0 : 1)
  return peers.toSorted((a, b) => rank(a) - rank(b))
}
