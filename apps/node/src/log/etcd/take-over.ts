import type { Logger } from '../../platform/logger.ts'
import type { LogPosition } from '../../state/sequencer.ts'
import type { ToWriter } from '../writer-protocol.ts'
import type { EtcdLogOptions } from './etcd-log-options.ts'

/** Between two tries, and between two lines that say so, ms. */
const againMs = 1000
const sayAgainMs = 30_000

/**
 * Brings the state of this node under the log of its cluster, before it serves anybody. A full disk holds that up: it is
 * tried again until there is room, and the log says what the start waits for.
 */
export class TakeOver {
  private readonly post: (message: ToWriter) => void
  private readonly logger: Logger
  private task: Extract<ToWriter, { t: 'adopt' }> | null = null
  private done: (position: LogPosition) => void = () => {}
  private timer: NodeJS.Timeout | undefined
  private loggedAt = Number.NEGATIVE_INFINITY

  constructor(post: (message: ToWriter) => void, logger: Logger) {
    this.post = post
    this.logger = logger
  }

  /** Resolves when it is done. */
  run(task: Extract<ToWriter, { t: 'adopt' }>): Promise<LogPosition> {
    const { promise, resolve } = Promise.withResolvers<LogPosition>()
    this.done = resolve
    this.task = task
    this.post(task)
    return promise
  }

  adopted(position: LogPosition): void {
    this.task = null
    this.done(position)
  }

  /** Whether it was this that failed. */
  failed(reason: string): boolean {
    const { task } = this
    if (task === null) return false
    const now = performance.now()
    if (now - this.loggedAt >= sayAgainMs) {
      this.loggedAt = now
      this.logger.error(
        { reason },
        'this node cannot participate yet: its database is not writable; free some disk space and it will resume automatically',
      )
    }
    this.timer = setTimeout(() => this.post(task), againMs)
    return true
  }

  stop(): void {
    clearTimeout(this.timer)
  }
}

/** @returns the writer's task, or why the state must come from another node; null: the state already belongs to this log */
export function takeOverStep(
  { generation, adopts }: Pick<EtcdLogOptions, 'generation' | 'adopts'>,
  position: LogPosition | null,
): Parameters<TakeOver['run']>[0] | string | null {
  if (adopts === 'nothing') return 'it rejoined after losing its Raft log'
  if (position?.generation === generation) return null
  if (adopts === 'member') return 'this node has no copy of the cluster state yet'
  const revision = adopts === 'renamed' ? (position?.revision ?? 0) : 0
  // A state of an earlier cluster is what a recovery left of it.
  return { t: 'adopt', generation, revision, survivor: position !== null }
}
