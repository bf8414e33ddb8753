import { BenchError } from '../lib/bench-error.ts'

/**
 * Checks that one device gets a channel's entries once and in order. Entries up to the head in `ready` must come in the pages of
 * `sync`, and later ones live. The protocol lets both overlap, so each ignores the other's range.
 */
export class Cursor {
  #synced: number
  #readyHead: number
  #live: number

  constructor(head: number) {
    this.#synced = this.#readyHead = this.#live = head
  }

  /** The device has all entries up to this one. */
  get position(): number {
    return this.#synced < this.#readyHead ? this.#synced : this.#live
  }

  reconnected(head: number): void {
    if (this.position < this.#live) throw new BenchError(`a sync omitted entry ${this.position + 1}`)
    if (head < this.#live) throw new BenchError(`a channel went back from entry ${this.#live} to ${head}`)
    this.#synced = this.#live
    this.#readyHead = this.#live = head
  }

  /** @returns whether the entry is new */
  accept(seq: number, isLive: boolean): boolean {
    if (isLive !== seq > this.#readyHead) return false
    const expected = isLive ? ++this.#live : ++this.#synced
    if (seq !== expected) throw new BenchError(`a device got entry ${seq} instead of ${expected}`)
    return true
  }
}
