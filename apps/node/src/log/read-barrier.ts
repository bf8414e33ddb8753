import { HoldfastError } from '@holdfast/api/contract/errors'
import { within } from '../platform/within.ts'

export const barrierLimits = {
  /** For requests that need an answer even without a quorum. */
  briefMs: 1500,
  /** For requests that would have to wait for a write anyway. */
  requiredMs: 10_000,
  /** Least time between 2 overlapping requests to the log, and before a retry. */
  spacingMs: 200,
} as const

export const nodeBehind = (): HoldfastError =>
  new HoldfastError(
    'no-quorum',
    'This node has not caught up with the other nodes. Try again, or use another node.',
    { retryAfterMs: 1000 },
  )

/**
 * Waits until this node has applied everything that was committed before the call. Only then may it reject a credential as unknown,
 * because another node may just have created it. Unauthenticated clients can cause calls, so callers share their requests to the log.
 */
export class ReadBarrier {
  readonly #readIndex: () => Promise<void>
  #running: Promise<boolean> = Promise.resolve(true)
  #next: Promise<boolean> | null = null

  constructor(readIndex: () => Promise<void>) {
    this.#readIndex = readIndex
  }

  /** @returns whether this node caught up within `briefMs` */
  async attempt(): Promise<boolean> {
    let isCurrent = false
    const once = async () => {
      isCurrent = await this.#request()
    }
    await within(barrierLimits.briefMs, once())
    return isCurrent
  }

  /**
   * Retries through an election. It never fails before `requiredMs`, which also slows down password guesses that get no verdict.
   * @throws HoldfastError `no-quorum`
   */
  async require(): Promise<void> {
    let isCurrent = false
    let isOver = false
    const retry = async () => {
      while (!isOver) {
        isCurrent = await this.#request()
        if (isCurrent) return
        // The fake timers of the tests replace only the global timer, not `node:timers/promises`.
        await new Promise((resolve) => setTimeout(resolve, barrierLimits.spacingMs))
      }
    }
    await within(barrierLimits.requiredMs, retry())
    isOver = true
    if (!isCurrent) throw nodeBehind()
  }

  /** A running request may predate the caller's credential, so the caller joins the next one. */
  #request(): Promise<boolean> {
    this.#next ??= within(barrierLimits.spacingMs, this.#running).then(() => {
      this.#next = null
      this.#running = this.#readIndex().then(
        () => true,
        () => false,
      )
      return this.#running
    })
    return this.#next
  }
}
