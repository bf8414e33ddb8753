interface Queue {
  taken: number
  waiting: (() => void)[]
}

/** So many at a time for each key; more wait in their order. Who uses it bounds how many wait. */
export class Places {
  readonly #most: number
  readonly #queues = new Map<string, Queue>()

  constructor(most: number) {
    this.#most = most
  }

  /** Resolves when a place is free. It is held until what is returned is disposed. */
  async take(key = ''): Promise<Disposable> {
    const queue = this.#queues.get(key) ?? { taken: 0, waiting: [] }
    this.#queues.set(key, queue)
    if (queue.taken < this.#most) queue.taken += 1
    else await new Promise<void>((resolve) => queue.waiting.push(resolve))
    return {
      [Symbol.dispose]: () => {
        const next = queue.waiting.shift()
        if (next) next()
        else if (--queue.taken === 0) this.#queues.delete(key)
      },
    }
  }
}
