const refillMs = 5000

/** A token bucket that limits how often a phone rings. Times are monotonic. */
export class RingBudget {
  readonly #burst: number
  #fullAt = Number.NEGATIVE_INFINITY

  constructor(burst: number) {
    this.#burst = burst
  }

  /** @returns the number of rings granted, up to `wanted` */
  take(now: number, wanted = 1): number {
    const from = Math.max(now, this.#fullAt)
    // The extra millisecond absorbs rounding errors.
    const granted = Math.min(wanted, Math.floor(this.#burst - (from - now - 1) / refillMs))
    this.#fullAt = from + granted * refillMs
    return granted
  }
}
