import type { Clock } from '../platform/clock.ts'
import { backoffMs } from '../platform/jobs/backoff.ts'
import { type Lru, lru } from '../platform/lru.ts'

/** The wait after too many wrong guesses. */
const backoff = { firstMs: 30_000, maxMs: 3600_000 }
/** Failed attempts are forgotten after a day without another one. */
const forgetMs = 86_400_000

export interface GuessBounds {
  /** The number of names tracked. The least recently tried name is evicted first. */
  maxNames: number
  /** Sources remembered for one name. */
  maxSources: number
}

/** Counts failed attempts, and attempts that are still being verified. */
interface Count {
  guesses: number
  /** The monotonic time of the latest attempt, in ms. */
  at: number
}

interface Counts {
  /**
   * Keyed by source (an address, browser or device), in the order of their latest attempt. It is not an `lru`, which takes 1,800 bytes
   * instead of 220: that would be 32 MB more when an attacker tries 20,000 names.
   */
  bySource: Map<string, Count>
  /** The total over all sources from which nobody has signed in. */
  strangers: Count
}

/**
 * Counts failed authentication attempts per user name. It does not know whether a name exists, so its delays cannot reveal that. Each
 * source has its own backoff. Unknown sources also share one, which begins after more attempts.
 */
export class GuessCounts {
  readonly #bounds: GuessBounds
  readonly #clock: Pick<Clock, 'monotonic'>
  /** In the order of their last guess. */
  readonly #names: Lru<string, Counts>

  constructor(bounds: GuessBounds, clock: Pick<Clock, 'monotonic'>) {
    this.#bounds = bounds
    this.#clock = clock
    this.#names = lru(bounds.maxNames)
  }

  /** The time in ms until a source, or unknown sources as a group (null), may try again. The first `free` attempts cause no delay. */
  waitMs(name: string, source: string | null, free: number): number {
    const counts = this.#names.peek(name)
    return this.#wait(source === null ? counts?.strangers : counts?.bySource.get(source), free)
  }

  /** The longest delay that currently applies to any source for this name. */
  longestWaitMs(name: string, free: { source: number; strangers: number }): number {
    const counts = this.#names.peek(name)
    if (counts === undefined) return 0
    const waits = [...counts.bySource.values()].map((count) => this.#wait(count, free.source))
    return Math.max(this.#wait(counts.strangers, free.strangers), ...waits)
  }

  /** Counts an attempt before it is verified. @returns a function that undoes it, or with `all` every attempt of this source */
  add(name: string, source: string, isStranger: boolean): (share: 'one' | 'all') => number {
    const counts = this.#names.peek(name) ?? {
      bySource: new Map<string, Count>(),
      strangers: { guesses: 0, at: 0 },
    }
    this.#names.set(name, counts)
    const own = this.#fresh(counts.bySource.get(source))
    counts.bySource.delete(source)
    const [oldest = source] = counts.bySource.set(source, own).keys()
    if (counts.bySource.size > this.#bounds.maxSources) counts.bySource.delete(oldest)
    const undoOwn = this.#count(own)
    if (isStranger) counts.strangers = this.#fresh(counts.strangers)
    const undoStranger = isStranger ? this.#count(counts.strangers) : () => {}
    return (share) => {
      const guesses = share === 'all' ? own.guesses : 1
      undoOwn(guesses)
      undoStranger(guesses)
      if (own.guesses === 0) counts.bySource.delete(source)
      return guesses
    }
  }

  forget(name: string): void {
    this.#names.delete(name)
  }

  #wait(count: Count | undefined, free: number): number {
    if (count === undefined || count.guesses < free) return 0
    return Math.max(0, count.at + backoffMs(backoff, count.guesses - free + 1) - this.#clock.monotonic())
  }

  #fresh(count: Count | undefined): Count {
    const isOld = count === undefined || this.#clock.monotonic() - count.at >= forgetMs
    return isOld ? { guesses: 0, at: 0 } : count
  }

  /** @returns a function that subtracts attempts, and restores the previous timestamp unless another attempt has followed */
  #count(count: Count): (guesses: number) => void {
    const before = count.at
    const at = this.#clock.monotonic()
    count.guesses += 1
    count.at = at
    return (guesses) => {
      count.guesses = Math.max(0, count.guesses - guesses)
      if (count.at === at) count.at = before
    }
  }
}
