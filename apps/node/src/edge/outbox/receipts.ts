import type { ThreadCalls } from '../../platform/thread-calls.ts'
import type { Effect } from '../../state/effects.ts'
import type { ReceiptRow } from '../../state/receipt-row.ts'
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

  write(receipts: ReceiptRow[]): void {
    if (this.#o.isLive()) this.#forward(receipts)
    // The receipt for the next message replaces a lost one.
    else this.#queue(receipts).catch(() => {})
  }

  async replay(): Promise<void> {
    this.#forward(await this.#o.store.ask('takeMoved', { isKept: false }).catch(() => []))
  }

  async #queue(receipts: ReceiptRow[]): Promise<void> {
    const moved = await this.#o.store.ask('move', receipts)
    if (moved.length > 0) this.#o.tell([{ e: 'marks', marks: moved }])
  }

  #forward(receipts: readonly ReceiptRow[]): void {
    if (receipts.length === 0) return
    for (const [, personNo] of receipts) this.#o.requests.present(personNo)
    this.#o.queue.mark(receipts)
  }
}
