import { HoldfastError } from '@holdfast/api/contract/errors'
import { FairQueue } from '../platform/fair-queue.ts'
import { Job } from '../platform/jobs/job.ts'
import type { Logger } from '../platform/logger.ts'
import { ThreadCalls } from '../platform/thread-calls.ts'
import { threadUrl } from '../platform/thread-url.ts'
import type { Dirty, ReaderCalls, ReaderData } from './protocol.ts'

/** How often the index is told of new entries, at most. */
const indexEveryMs = 500
/** Entries in that time above which indexing waits for quieter moments. */
const busyEntries = 1000

/** Questions of people that are with the thread at once: it has the next one while an answer is on its way. */
const atOnce = 2
/** Questions of people that wait; more are refused. */
const mostWaiting = 20_000

/** The main thread's side of the reader thread. */
export class Reader extends ThreadCalls<ReaderCalls> {
  /** Resumes indexing after a full disk or a crash of the thread, and starts a purge that is due. */
  readonly jobs = [
    new Job({ name: 'search-index', everyMs: 5000, run: () => this.ask('maintainIndex', null) }),
  ]
  private entries = 0
  private channels: Set<number> | null = new Set()
  private timer: NodeJS.Timeout | null = null
  private asked = 0
  private readonly turns = new FairQueue<() => void>(() => 1)

  constructor(data: ReaderData, logger: Logger) {
    super({ url: threadUrl('reader-thread', import.meta.url), name: 'holdfast-reader', data, logger })
  }

  /**
   * Asks for a person. They take turns, so that nobody who asks without end holds up others.
   * @throws HoldfastError as `ask`
   */
  async askFor<N extends 'page' | 'thread' | 'search' | 'mentions' | 'pagerMessages' | 'alarmStatistics'>(
    who: string,
    name: N,
    question: ReaderCalls[N]['question'],
  ): Promise<ReaderCalls[N]['answer']> {
    if (this.turns.length >= mostWaiting)
      throw new HoldfastError('busy', 'The node is overloaded; try again in a moment.')
    if (this.asked < atOnce) this.asked += 1
    else await new Promise<void>((resolve) => this.turns.push(who, resolve))
    try {
      return await this.ask(name, question)
    } finally {
      const [next] = this.turns.take({ items: 1, size: 1 })
      if (next) next()
      else this.asked -= 1
    }
  }

  /** Says that entries were stored; the index follows when the node has time. */
  entriesStored(count: number, channelNo?: number): void {
    if (channelNo === undefined) this.channels = null
    else this.channels?.add(channelNo)
    this.entries += count
    this.timer ??= setTimeout(() => this.tellIndex(), indexEveryMs)
  }

  /** Leaves the index as it is, once what it is doing is done, until told otherwise. */
  async pauseIndex(paused: boolean): Promise<void> {
    await this.ask('pauseIndex', paused)
  }

  override async stop(): Promise<void> {
    if (this.timer) clearTimeout(this.timer)
    await super.stop()
  }

  private tellIndex(): void {
    const busy = this.entries > busyEntries
    this.entries = 0
    void this.tell({ t: 'dirty', busy, channels: this.channels && [...this.channels] } satisfies Dirty)
    this.channels = new Set()
    // Indexing was postponed while the node was busy: the index is told again, so that it catches up when the load ends.
    this.timer = busy ? setTimeout(() => this.tellIndex(), indexEveryMs) : null
  }
}
