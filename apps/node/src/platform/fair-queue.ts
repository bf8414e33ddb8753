/** Bounds of what is taken at once. */
export interface TakeBounds {
  items: number
  /** The sum of the sizes; one item is taken whatever its size. */
  size: number
}

interface Lane<T> {
  who: string
  items: T[]
  /** Items of these that were taken already. */
  taken: number
}

/** Taken items that a lane keeps before it lets go of them. */
const keptTaken = 1024

/**
 * What waits, by whom it is from. They take turns, one item each, so that thousands of items of one person delay the one item
 * of another by one turn. The items of one keep their order.
 */
export class FairQueue<T> {
  readonly #sizeOf: (item: T) => number
  readonly #lanes = new Map<string, Lane<T>>()
  /** Those who have something waiting, in the order of their turns. */
  #turns: Lane<T>[] = []
  /** All items that wait, and the sum of their sizes. */
  length = 0
  size = 0

  constructor(sizeOf: (item: T) => number) {
    this.#sizeOf = sizeOf
  }

  /** How many items of this one wait. */
  of(who: string): number {
    const lane = this.#lanes.get(who)
    return lane === undefined ? 0 : lane.items.length - lane.taken
  }

  push(who: string, item: T): void {
    this.length += 1
    this.size += this.#sizeOf(item)
    const known = this.#lanes.get(who)
    if (known) {
      known.items.push(item)
      return
    }
    const lane = { who, items: [item], taken: 0 }
    this.#lanes.set(who, lane)
    this.#turns.push(lane)
  }

  /** Takes one item of each in turn, until nothing waits or a bound is reached. */
  take(bounds: TakeBounds): T[] {
    const items: T[] = []
    let size = 0
    let turns = this.#turns
    /** Those who had their turn and have more. */
    let again: Lane<T>[] = []
    let at = 0
    while (this.length > 0 && items.length < bounds.items) {
      if (at === turns.length) {
        ;[turns, again, at] = [again, turns, 0]
        again.length = 0
      }
      const lane = turns[at] as Lane<T>
      const next = lane.items[lane.taken] as T
      const nextSize = this.#sizeOf(next)
      if (items.length > 0 && size + nextSize > bounds.size) break
      items.push(next)
      size += nextSize
      this.length -= 1
      at += 1
      if (this.#advance(lane)) again.push(lane)
    }
    this.size -= size
    this.#turns = [...turns.slice(at), ...again]
    return items
  }

  /** Takes everything. */
  clear(): T[] {
    return this.take({ items: Number.POSITIVE_INFINITY, size: Number.POSITIVE_INFINITY })
  }

  /** Goes on to the next item of a lane; false: there is none. */
  #advance(lane: Lane<T>): boolean {
    lane.taken += 1
    if (lane.taken === lane.items.length) {
      this.#lanes.delete(lane.who)
      // The map's former tables name the lane until V8's next major collection, and would keep its items alive.
      lane.items = []
      return false
    }
    if (lane.taken >= keptTaken) {
      lane.items = lane.items.slice(lane.taken)
      lane.taken = 0
    }
    return true
  }
}
