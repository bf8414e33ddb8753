import type { Clock } from '../../../platform/clock.ts'

/**
 * Selects the keys that a periodic job must examine: those that have changed, those whose wait is over, and all of them after a
 * change of the circumstances. Examining a key too early must be harmless.
 */
export class Agenda<Key> {
  readonly #clock: Pick<Clock, 'monotonic'>
  readonly #allKeys: () => Iterable<Key>
  /** Monotonic, like `#earliestAt`. */
  readonly #dueAt = new Map<Key, number>()
  #earliestAt = Infinity
  #circumstances: string | null = null

  constructor(clock: Pick<Clock, 'monotonic'>, allKeys: () => Iterable<Key>) {
    this.#clock = clock
    this.#allKeys = allKeys
  }

  wake(key: Key): void {
    this.#dueAt.set(key, -Infinity)
    this.#earliestAt = -Infinity
  }

  /**
   * @param circumstances the inputs that all keys share
   * @param examine returns the time in ms after which the key is due again. If it throws, the key stays due.
   * @returns whether anything was due, or the circumstances have changed
   */
  run(circumstances: readonly (number | boolean)[], examine: (key: Key) => number): boolean {
    const now = this.#clock.monotonic()
    if (circumstances.join() !== this.#circumstances) {
      this.#circumstances = circumstances.join()
      for (const key of this.#allKeys()) this.wake(key)
    } else if (now < this.#earliestAt) return false
    for (const [key, dueAt] of this.#dueAt) {
      if (dueAt > now) continue
      const waitMs = examine(key)
      if (waitMs === Infinity) this.#dueAt.delete(key)
      else this.#dueAt.set(key, now + waitMs)
    }
    this.#earliestAt = Infinity
    for (const dueAt of this.#dueAt.values()) this.#earliestAt = Math.min(this.#earliestAt, dueAt)
    return true
  }
}

/** The shortest of the waits that are not over yet; Infinity if there is none. */
export const nextOf = (...waitsMs: number[]): number => Math.min(...waitsMs.filter((ms) => ms > 0))
