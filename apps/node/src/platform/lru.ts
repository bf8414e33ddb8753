import { LRUCache } from 'lru-cache'

export type Lru<K extends {}, V extends {}> = LRUCache<K, V>

/**
 * A map that drops its least recently used entry when it is full. `get` and `set` count as a use; `peek` and `has` do not.
 * It grows as it fills, whereas the library's option `max` reserves 28 bytes for every possible entry at once.
 */
export const lru = <K extends {}, V extends {}>(maxEntries: number): Lru<K, V> =>
  new LRUCache<K, V>({ maxSize: maxEntries, sizeCalculation: () => 1 })
