import type { ThreadCalls } from '../../platform/thread-calls.ts'
import type { Effect } from '../../state/effects.ts'
import type { MarkRow } from '../../state/mark-row.ts'
import type { EdgeThreadCalls } from '../edge-thread-calls.ts'
import type { CoreRequests } from '../link/core-requests.ts'
import type { SendQueue } from '../link/send-queue.ts'

interface Options {
  store: Pick<ThreadCalls<EdgeThreadCalls>, 'ask'>
  requests: Pick<CoreRequests, 'present'>
  queue: Pick<SendQueue, 'mark'>
  isLive: () => boolean
  tell: (effects: Effect[]) => void
}

/** Forwards delivery and read receipts to the core, and queues them on disk during an outage. */
export class Receipts {
  readonly #o: Options

  constructor(options: Options) {
    this.#o = options
  }

  write(marks: MarkRow[]): void {
    if (this.#o.isLive()) this.#forward(marks)
    // The receipt for the next message replaces a lost one.
    else this.#queue(marks).catch(() => {})
  }

  async replay(): Promise<void> {
    this.#forward(await this.#o.store.ask('takeMoved', { isKept: false }).catch(() => []))
  }

  async #queue(marks: MarkRow[]): Promise<void> {
    const moved = await this.#o.store.ask('move', marks)
    if (moved.length > 0) this.#o.tell([{ e: 'marks', marks: moved }])
  }

  #forward(marks: readonly MarkRow[]): void {
    if (marks.length === 0) return
    for (const [, personNo] of marks) this.#o.requests.present(personNo)
    this.#o.queue.mark(marks)
  }
}
