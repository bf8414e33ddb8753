import { setTimeout as sleep } from 'node:timers/promises'
import { type ErrorCode, HoldfastError } from '@holdfast/api/contract/errors'

/** Refusals that wait at the same time; more are told at once. */
const mostWaiting = 1000
const refusalMs = 1000
/** Who hears these may try again later. */
const late: ReadonlySet<ErrorCode> = new Set(['busy', 'rate-limited', 'locked-out'])

/** Holds up those whose attempt is not judged now: they would ask again at once, and be what keeps the node busy. */
export class LateRefusals {
  readonly #sleep: (ms: number) => Promise<void>
  #waiting = 0

  constructor(wait: (ms: number) => Promise<void> = sleep) {
    this.#sleep = wait
  }

  async of<T>(attempt: () => Promise<T>): Promise<T> {
    try {
      return await attempt()
    } catch (error) {
      if (error instanceof HoldfastError && late.has(error.code)) await this.#wait()
      throw error
    }
  }

  async #wait(): Promise<void> {
    if (this.#waiting >= mostWaiting) return
    this.#waiting += 1
    // Not all for as long, or they would come back together.
    await this.#sleep(refusalMs * (0.5 + Math.random()))
    this.#waiting -= 1
  }
}
