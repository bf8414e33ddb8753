import { type Items, readJson } from '../../lib/storage/items.ts'

/** More than a page tracks in 20 channels. The oldest key is dropped first. */
const keysMax = 2000

/** A set of strings in Web Storage, so that it survives a reload and is shared by the browser's tabs. */
export class StoredKeys {
  readonly #storage: Items
  readonly #name: string
  #keys = new Set<string>()

  constructor(storage: Items, name: string) {
    this.#storage = storage
    this.#name = name
    this.reload()
  }

  /** Every change makes a new set. */
  get all(): ReadonlySet<string> {
    return this.#keys
  }

  has(key: string): boolean {
    return this.#keys.has(key)
  }

  add(keys: readonly string[]): void {
    this.reload()
    this.#keys = new Set([...this.#keys, ...keys].slice(-keysMax))
    this.#storage.write(this.#name, JSON.stringify([...this.#keys]))
  }

  /** Takes in the keys that other tabs have added. */
  reload(): void {
    const stored = readJson<string[]>(this.#storage, this.#name)
    if (Array.isArray(stored)) this.#keys = new Set([...this.#keys, ...stored].slice(-keysMax))
  }
}
