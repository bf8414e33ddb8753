/** The keys under which an index lists a record. The function identifies the index, so it must be a constant. */
export type IndexKeys<T> = (record: T) => readonly string[]
/** A total order. The function identifies the sorted list, so it must be a constant. */
export type Order<T> = (a: T, b: T) => number

/**
 * A map with secondary indexes. Each is built on first use and then maintained by every write, so a thread pays only for those that
 * it reads. Indexed fields must not change in place.
 */
export class IndexedMap<T> extends Map<string, T> {
  readonly #indexes = new Map<IndexKeys<T>, Map<string, T[]>>()
  readonly #sorted = new Map<Order<T>, T[]>()

  /** The records with this key, in the map's order. The caller may change the map while it iterates over them. */
  where(keysOf: IndexKeys<T>, key: string): T[] {
    let index = this.#indexes.get(keysOf)
    if (index === undefined) {
      index = new Map()
      for (const record of this.values()) addTo(index, keysOf(record), record)
      this.#indexes.set(keysOf, index)
    }
    return index.get(key)?.slice() ?? []
  }

  /** All records; valid until the next write. */
  sorted(order: Order<T>): readonly T[] {
    const list = this.#sorted.get(order) ?? [...this.values()].sort(order)
    this.#sorted.set(order, list)
    return list
  }

  /** A replaced record moves to the end of the map. */
  override set(id: string, record: T): this {
    this.delete(id)
    for (const [keysOf, index] of this.#indexes) addTo(index, keysOf(record), record)
    for (const [order, list] of this.#sorted) list.splice(lowerBound(list, record, order), 0, record)
    return super.set(id, record)
  }

  override delete(id: string): boolean {
    const record = this.get(id)
    if (record === undefined) return false
    for (const [keysOf, index] of this.#indexes)
      for (const key of keysOf(record)) {
        const others = index.get(key)?.filter((each) => each !== record)
        if (others?.length) index.set(key, others)
        else index.delete(key)
      }
    for (const [order, list] of this.#sorted) list.splice(lowerBound(list, record, order), 1)
    return super.delete(id)
  }

  override clear(): void {
    this.#indexes.clear()
    this.#sorted.clear()
    super.clear()
  }
}

function addTo<T>(index: Map<string, T[]>, keys: readonly string[], record: T): void {
  for (const key of keys) {
    const records = index.get(key)
    if (records === undefined) index.set(key, [record])
    else if (records.at(-1) !== record) records.push(record)
  }
}

function lowerBound<T>(list: readonly T[], record: T, order: Order<T>): number {
  let [low, high] = [0, list.length]
  while (low < high) {
    const middle = (low + high) >>> 1
    if (order(list[middle] as T, record) < 0) low = middle + 1
    else high = middle
  }
  return low
}
