/**
 * Recovers from etcd's NOSPACE alarm, which makes the whole cluster read-only (etcd's operations guide, "Maintenance").
 *
 * 1. Wait a moment, so that every running member sees the alarm and flushes the last entries.
 * 2. Compact the log up to this node's durable revision. A member that is further behind fetches a snapshot.
 * 3. Defragment. Each member checks its own file against the quota and can shrink only that file, so all members do this.
 * 4. Disarm the alarm, including those raised by absent members. A member that is still full raises it again.
 */
import type { EtcdLog } from '../../log/etcd/etcd-log.ts'
import type { Logger } from '../../platform/logger.ts'

const waitTicks = 3

type Log = Pick<EtcdLog, 'client' | 'status' | 'durableRevision'>

export class SpaceRecovery {
  readonly #log: Log
  readonly #logger: Logger
  /** Ticks since the alarm was seen. It keeps counting when a faster member disarms the alarm. */
  #ticks = 0

  constructor(log: Log, logger: Logger) {
    this.#log = log
    this.#logger = logger
  }

  /** Called once a second. */
  async tick(): Promise<void> {
    const { client, status, durableRevision } = this.#log
    if (this.#ticks === 0 && !status?.errors.some((error) => /NOSPACE/i.test(error))) return
    this.#ticks += 1
    if (this.#ticks <= waitTicks) return
    this.#ticks = 0
    try {
      if (durableRevision > 0) await client.compact(durableRevision, { physical: true })
      await client.defragment()
      await client.disarmNoSpace()
      this.#logger.warn('etcd reached its space quota; the log was compacted and defragmented')
    } catch (error) {
      this.#logger.error({ err: error }, 'etcd reached its space quota; recovery failed and will be retried')
    }
  }
}
