/** Older samples do not reflect the current rate. */
const windowMs = 5_000
/** The shortest interval that gives a meaningful rate. */
const leastMs = 500

/** Measures a rate over a sliding window. The last sample alone may be a whole buffer, and the overall mean reacts too slowly. */
export class Speed {
  #steps: { atMs: number; done: number }[] = []

  /** @returns units per second; null while it is not known */
  at(done: number, atMs: number): number | null {
    // The transfer has restarted.
    if (done < (this.#steps.at(-1)?.done ?? 0)) this.#steps = []
    this.#steps = [...this.#steps.filter((step) => atMs - step.atMs <= windowMs), { atMs, done }]
    const first = this.#steps[0]
    if (first === undefined || atMs - first.atMs < leastMs) return null
    return ((done - first.done) * 1000) / (atMs - first.atMs)
  }
}
