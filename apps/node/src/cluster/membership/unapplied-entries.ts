/**
 * Keeps the members of a stopped cluster identical when it is updated across several releases. Its log may have entries that only
 * some members have applied, under rules that this version lacks. So before such a member applies anything:
 *
 * 1. It reads the end of the log, which needs a quorum. If it has applied everything, it continues.
 * 2. If another member has reached that end, it copies that member's state.
 * 3. Otherwise it waits for the absent members, because one of them may have applied the entries.
 * 4. Once all have answered, or the wait is over, it copies the member that is furthest ahead. That member applies the remaining
 *    entries under today's rules, and so do its copies.
 *
 * If a member returns later with other results for those entries, the state chain shows it (`state/machine.ts`).
 */
import { setTimeout as sleep } from 'node:timers/promises'
import { inEnglish, msg } from '@holdfast/api/contract/node-text'
import type { Text } from '@holdfast/api/contract/text-fields'
import * as z from 'zod'
import type { KnownPeer } from '../../data/membership.ts'
import type { EtcdLog } from '../../log/etcd/etcd-log.ts'
import { newestRevision } from '../../log/etcd/proposals.ts'
import type { PeerClient } from '../../peer/peer-client.ts'
import type { Clock } from '../../platform/clock.ts'
import type { Logger } from '../../platform/logger.ts'
import type { NodeRecord } from '../../state/directory.ts'
import { supports } from '../../state/feature-gates.ts'

const retryMs = 250
const askMs = 2000
/** The cluster is read-only meanwhile, so it does not wait indefinitely for a member that may never return. */
export const absentMemberWaitMs = 600_000
const statusSchema = z.object({ revision: z.int().min(0) })

interface Options {
  folder: { installation: { installed: boolean } }
  /** `forceNew`: a recovery, which continues without the other members. */
  membership: { forceNew: boolean }
  clock: Pick<Clock, 'monotonic'>
  logger: Pick<Logger, 'warn'>
}

interface Cluster {
  nodes: readonly Pick<NodeRecord, 'version'>[]
  peers(): readonly KnownPeer[]
  clientOf(peer: KnownPeer): PeerClient
  log: Pick<EtcdLog, 'client' | 'revision' | 'restore'>
}

export class UnappliedEntries {
  /** Null unless this node waits for an absent member. */
  waitsBecause: Text | null = null
  /** The revision that a copied state must have reached. */
  wantedRevision = 0
  readonly #o: Options
  readonly #cluster: Cluster
  #isStopped = false

  constructor(options: Options, cluster: Cluster) {
    this.#o = options
    this.#cluster = cluster
  }

  /** Resolves when this node may apply the log, or has begun to copy another member's state instead. */
  async settle(): Promise<void> {
    const { folder, membership, clock, logger } = this.#o
    if (folder.installation.installed || membership.forceNew) return
    const { nodes, log } = this.#cluster
    if (nodes.every(({ version }) => supports(version, 'currentRules'))) return
    const end = await this.#endOfLog()
    const waitsUntilMs = clock.monotonic() + absentMemberWaitMs
    while (log.revision < end && !this.#isStopped) {
      const answers = await Promise.all(this.#cluster.peers().map((peer) => this.#ask(peer)))
      const furthest = Math.max(log.revision, ...answers.map(({ revision }) => revision ?? 0))
      const absent = answers.filter(({ revision }) => revision === null).map(({ name }) => name)
      if (furthest >= end || absent.length === 0 || clock.monotonic() >= waitsUntilMs) {
        this.waitsBecause = null
        this.wantedRevision = furthest
        if (furthest > log.revision) log.restore('it was behind when the cluster was stopped for the update')
        return
      }
      const reason = msg`The cluster is read-only until ${absent.join(', ')} has started with the new version, because that node may have the latest changes. It waits for at most ${absentMemberWaitMs / 60_000} minutes.`
      if (this.waitsBecause === null) logger.warn(inEnglish(reason))
      this.waitsBecause = reason
      await sleep(retryMs)
    }
  }

  stop(): void {
    this.#isStopped = true
  }

  async #endOfLog(): Promise<number> {
    while (!this.#isStopped) {
      const end = await newestRevision(this.#cluster.log.client).catch(() => null)
      if (end !== null) return end
      await sleep(retryMs)
    }
    return 0
  }

  /** The revision is null if the member does not answer. */
  async #ask(peer: KnownPeer): Promise<{ name: string; revision: number | null }> {
    using client = this.#cluster.clientOf(peer)
    const status = await client.status({ timeoutMs: askMs }).catch(() => null)
    return { name: peer.name, revision: statusSchema.safeParse(status).data?.revision ?? null }
  }
}
