/**
 * Content that the state does not know. It goes only after it has been unknown at every look for so long: a state that is restored,
 * or still catches up, may know it again. The time is that of this process; no clock is believed.
 */
export class Leftovers {
  readonly #keepMs: number
  /** Monotonic time of the look that first found each of them unknown, ms. */
  readonly #since = new Map<string, number>()

  constructor(keepMs: number) {
    this.#keepMs = keepMs
  }

  /** @returns those of the unknown ones that can go now */
  due(unknown: Iterable<string>, now = performance.now()): string[] {
    const ids = new Set(unknown)
    for (const id of this.#since.keys()) if (!ids.has(id)) this.#since.delete(id)
    for (const id of ids) if (!this.#since.has(id)) this.#since.set(id, now)
    return [...ids].filter((id) => now - (this.#since.get(id) ?? now) >= this.#keepMs)
  }
}
