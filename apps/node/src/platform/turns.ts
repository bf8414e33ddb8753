import { HoldfastError } from '@holdfast/api/contract/errors'

/** Lets one at a time through for each key, in the order of their coming, and a bounded number wait. */
export class Turns {
  /** How many are there for each key, and the end of the last one's turn. */
  readonly #queues = new Map<string, { length: number; last: Promise<void> }>()
  readonly #maxWaiting: number

  constructor(maxWaiting: number) {
    this.#maxWaiting = maxWaiting
  }

  /**
   * Resolves when it is the caller's turn, which ends with the disposal of what it gets.
   * @throws HoldfastError `busy` when too many wait for the key
   */
  async take(key: string): Promise<Disposable> {
    const queue = this.#queues.get(key) ?? { length: 0, last: Promise.resolve() }
    if (queue.length > this.#maxWaiting)
      throw new HoldfastError('busy', 'Too many similar requests are pending; try again in a few seconds.')
    const { promise, resolve } = Promise.withResolvers<void>()
    const before = queue.last
    queue.length += 1
    queue.last = promise
    this.#queues.set(key, queue)
    await before
    return {
      [Symbol.dispose]: () => {
        queue.length -= 1
        if (queue.length === 0) this.#queues.delete(key)
        resolve()
      },
    }
  }
}
