/** What the user has read in this browser and the node does not know. Web Storage keeps it for the other tabs and for a reload. */
import { type Items, readJson } from '../../lib/storage/items.ts'
import type { LiveState } from '../live-state.ts'
import { StoredKeys } from '../offline/stored-keys.ts'

export const readingKeys = { seen: 'holdfast-seen-mentions', receipts: 'holdfast-pending-receipts' } as const

/** A channel's ID, and the sequence up to which it is read. */
export type Receipt = readonly [channel: string, seq: number]
export type Update = (change: (state: LiveState) => LiveState) => void

const highest = (...lists: Iterable<Receipt>[]): Map<string, number> =>
  new Map(lists.flatMap((list) => [...list]).sort(([, a], [, b]) => a - b))

export class LocalReading {
  readonly #storage: Items
  readonly #update: Update
  readonly #seen: StoredKeys

  constructor(storage: Items, update: Update) {
    this.#storage = storage
    this.#update = update
    this.#seen = new StoredKeys(storage, readingKeys.seen)
  }

  /** Takes in what other tabs or an earlier page have stored. */
  load(): void {
    this.#seen.reload()
    this.#update((state) => ({
      ...state,
      seen: this.#seen.all,
      pendingReceipts: highest(state.pendingReceipts, this.#stored()),
    }))
  }

  addSeen(keys: readonly string[]): void {
    if (keys.length === 0) return
    this.#seen.add(keys)
    this.#update((state) => ({ ...state, seen: this.#seen.all }))
  }

  addReceipts(receipts: readonly Receipt[]): void {
    this.#store([...highest(this.#stored(), receipts)])
    this.#update((state) => ({ ...state, pendingReceipts: highest(state.pendingReceipts, receipts) }))
  }

  /** A later receipt for the same channel stays. */
  removeReceipts(done: ReadonlyMap<string, number>): void {
    const isLeft = ([channel, seq]: Receipt) => seq > (done.get(channel) ?? 0)
    this.#store(this.#stored().filter(isLeft))
    this.#update((state) => ({
      ...state,
      pendingReceipts: new Map([...state.pendingReceipts].filter(isLeft)),
    }))
  }

  #stored(): Receipt[] {
    const stored = readJson<Receipt[]>(this.#storage, readingKeys.receipts)
    return Array.isArray(stored) ? stored : []
  }

  #store(receipts: readonly Receipt[]): void {
    this.#storage.write(readingKeys.receipts, receipts.length === 0 ? null : JSON.stringify(receipts))
  }
}
