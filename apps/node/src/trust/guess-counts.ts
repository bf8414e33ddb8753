import type { Clock } from '../platform/clock.ts'
import { backoffMs } from '../platform/jobs/backoff.ts'
import { type Lru, lru } from '../platform/lru.ts'

/** The wait after too many wrong guesses. */
const backoff = { firstMs: 30_000, maxMs: 3600_000 }
/** Wrong guesses count no more after a day without another one. */
const forgetMs = 86_400_000

export interface GuessBounds {
  /** Names remembered at once; the one that was quiet longest is forgotten first. */
  maxNames: number
  /** Sources remembered for one name. */
  maxSources: number
}

/** Wrong guesses, and those that are being judged. */
interface Count {
  guesses: number
  /** Monotonic milliseconds of the newest. */
  at: number
}

interface Counts {
  /**
   * By where they come from (an address, a browser, a device), in the order of their last guess. It is not an `lru`: one of
   * those measures 1,800 bytes against 220, which is 32 MB more when an attacker tries 20,000 names.
   */
  bySource: Map<string, Count>
  /** Of all sources that nobody has signed in from. */
  strangers: Count
}

/**
 * Guesses at the secrets of each name. It does not know whether anybody has the name, so that no answer can tell. The waits
 * of one source do not hold up another one; those of strangers together come later.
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

  /** Milliseconds until the source, or strangers together (null), may guess again; `free` guesses cost no wait. */
  waitMs(name: string, source: string | null, free: number): number {
    const counts = this.#names.peek(name)
    return this.#wait(source === null ? counts?.strangers : counts?.bySource.get(source), free)
  }

  /** The longest wait of anybody who guesses at the name. */
  longestWaitMs(name: string, free: { source: number; strangers: number }): number {
    const counts = this.#names.peek(name)
    if (counts === undefined) return 0
    const waits = [...counts.bySource.values()].map((count) => this.#wait(count, free.source))
    return Math.max(this.#wait(counts.strangers, free.strangers), ...waits)
  }

  /** Counts a guess before it is judged. @returns what takes it back; with `all`, everything that this source got wrong */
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

  /** @returns takes so many guesses back; the time of the one before holds again, if none came since */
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
