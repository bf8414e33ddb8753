import { Job } from '../platform/jobs/job.ts'
import type { Logger } from '../platform/logger.ts'
import { threadUrl } from '../platform/thread-url.ts'
import type { Dirty, SearchCalls, SearchData } from './protocol.ts'
import { QueryThread } from './query-thread.ts'

/** How often the index is told of new entries, at most. */
const indexEveryMs = 500
/** Entries in that time above which indexing waits for quieter moments. */
const busyEntries = 1000

/** The main thread's side of the search thread. */
export class Searcher extends QueryThread<SearchCalls> {
  /** Resumes indexing after a full disk or a crash of the thread, and starts a purge that is due. */
  readonly jobs = [
    new Job({ name: 'search-index', everyMs: 5000, run: () => this.ask('maintainIndex', null) }),
  ]
  private entries = 0
  private channels: Set<number> | null = new Set()
  private timer: NodeJS.Timeout | null = null

  constructor(data: SearchData, logger: Logger) {
    super({ url: threadUrl('search-thread', import.meta.url), name: 'holdfast-search', data, logger })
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
