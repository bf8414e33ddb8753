/**
 * Recovers from etcd's NOSPACE alarm, which makes the whole cluster read-only (etcd's operations guide, "Maintenance").
 *
 * 1. Wait a moment, so that every running member sees the alarm and flushes the last entries.
 * 2. Compact the log up to this node's durable revision. A member that is further behind fetches a snapshot.
 * 3. Defragment. Each member checks its own file against the quota and can shrink only that file, so all members do this.
 * 4. Disarm the alarm, including those raised by absent members. A member that is still full raises it again.
 */
import type { EtcdLog } from '../../log/etcd/etcd-log.ts'
import { Job } from '../../platform/jobs/job.ts'
import type { Logger } from '../../platform/logger.ts'

const waitTicks = 3

type Log = Pick<EtcdLog, 'client' | 'status' | 'durableRevision'>

export class SpaceRecovery {
  readonly job = new Job({
    name: 'raft-space-recovery',
    everyMs: 1000,
    backoff: { firstMs: 4000, maxMs: 30_000 },
    stalledAfterMs: Infinity,
    run: () => this.#tick(),
  })
  readonly #log: Log
  readonly #logger: Logger
  /** Ticks since the alarm was seen. It keeps counting when a faster member disarms the alarm. */
  #ticks = 0

  constructor(log: Log, logger: Logger) {
    this.#log = log
    this.#logger = logger
  }

  async #tick(): Promise<void> {
    const { client, status, durableRevision } = this.#log
    if (this.#ticks === 0 && !status?.errors.some((error) => /NOSPACE/i.test(error))) return
    this.#ticks += 1
    if (this.#ticks <= waitTicks) return
    if (durableRevision > 0) await client.compact(durableRevision, { physical: true })
    await client.defragment()
    await client.disarmNoSpace()
    this.#logger.warn('etcd reached its space quota; the log was compacted and defragmented')
    this.#ticks = 0
  }
}
