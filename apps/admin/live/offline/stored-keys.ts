/** More than a page tracks in 20 channels. The oldest key is dropped first. */
const keysMax = 2000

/** A set of strings in `localStorage`, so that it survives a reload and is shared by the browser's tabs. */
export class StoredKeys {
  readonly #storage: Pick<Storage, 'getItem' | 'setItem'>
  readonly #name: string
  #keys = new Set<string>()

  constructor(storage: Pick<Storage, 'getItem' | 'setItem'>, name: string) {
    this.#storage = storage
    this.#name = name
    this.reload()
  }

  has(key: string): boolean {
    return this.#keys.has(key)
  }

  add(keys: readonly string[]): void {
    this.reload()
    this.#keys = new Set([...this.#keys, ...keys].slice(-keysMax))
    try {
      this.#storage.setItem(this.#name, JSON.stringify([...this.#keys]))
    } catch {
      // Without storage the keys last until the page is closed.
    }
  }

  /** Takes in the keys that other tabs have added. */
  reload(): void {
    try {
      const stored: string[] = JSON.parse(this.#storage.getItem(this.#name) ?? '[]')
      this.#keys = new Set([...this.#keys, ...stored].slice(-keysMax))
    } catch {
      // A damaged value is replaced by the next write.
    }
  }
}
