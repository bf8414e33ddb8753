import { HoldfastError } from '@holdfast/api/contract/errors'

/** A FIFO semaphore for each key, with a limited queue. */
export class Turns {
  readonly #queues = new Map<string, { taken: number; waiting: (() => void)[] }>()
  readonly #maxWaiting: number
  readonly #concurrency: number

  constructor(maxWaiting: number, concurrency = 1) {
    this.#maxWaiting = maxWaiting
    this.#concurrency = concurrency
  }

  /**
   * Resolves when it is the caller's turn, which ends with the disposal of what it gets.
   * @throws HoldfastError `busy` when too many wait for the key
   */
  async take(key = ''): Promise<Disposable> {
    const queue = this.#queues.get(key) ?? { taken: 0, waiting: [] }
    this.#queues.set(key, queue)
    if (queue.taken < this.#concurrency) queue.taken += 1
    else if (queue.waiting.length < this.#maxWaiting)
      await new Promise<void>((resolve) => queue.waiting.push(resolve))
    else throw new HoldfastError('busy', 'Too many similar requests are pending; try again in a few seconds.')
    return {
      [Symbol.dispose]: () => {
        const next = queue.waiting.shift()
        if (next) next()
        else if (--queue.taken === 0) this.#queues.delete(key)
      },
    }
  }
}
