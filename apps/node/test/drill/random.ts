import { seededRandom } from '../lab/schedule.ts'

export class Random {
  readonly #next: () => number

  constructor(seed: number) {
    this.#next = seededRandom(seed)
  }

  /** Includes both limits. */
  between(min: number, max: number): number {
    return min + Math.floor(this.#next() * (max - min + 1))
  }

  pick<T>(items: readonly T[]): T {
    return items[this.between(0, items.length - 1)] as T
  }

  /** Yields every item once in random order, and then starts again. */
  *deal<T>(items: readonly T[]): Generator<T, never> {
    for (;;) {
      const deck = [...items]
      while (deck.length > 0) yield* deck.splice(this.between(0, deck.length - 1), 1)
    }
  }

  /** Each concurrent task needs its own generator, so that timing cannot change the choices of another. */
  fork(): Random {
    return new Random(this.between(0, 2 ** 32 - 1))
  }
}
