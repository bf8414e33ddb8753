/**
 * A queue that is served alternately from both ends. Under overload, the oldest client is about to reach its timeout, so strict
 * FIFO order would spend all work on clients that then leave. Strict LIFO order would starve those that wait patiently.
 */
export class TwoEndedQueue<T> {
  readonly #items: T[] = []
  #tookNewest = true

  get length(): number {
    return this.#items.length
  }

  push(item: T): void {
    this.#items.push(item)
  }

  take(): T | undefined {
    if (this.#items.length === 0) return undefined
    this.#tookNewest = !this.#tookNewest
    return this.#tookNewest ? this.#items.pop() : this.#items.shift()
  }

  delete(item: T): void {
    const index = this.#items.indexOf(item)
    if (index >= 0) this.#items.splice(index, 1)
  }
}
