/**
 * Content that survives a reload and ends with its tab, whatever the policy on browser storage.
 *
 * Browsers write sessionStorage to disk, and no page can reach that of a closed tab. The store is therefore encrypted.
 */
import { decrypt, encrypt, loadKey } from './encryption.ts'
import { type Items, tabItems } from './items.ts'

const sealedKey = 'holdfast-tab-store'

function toText(bytes: Uint8Array): string {
  let text = ''
  // A call takes a limited number of arguments.
  for (let at = 0; at < bytes.length; at += 8192)
    text += String.fromCharCode(...bytes.subarray(at, at + 8192))
  return btoa(text)
}

class TabStore implements Items {
  readonly person: string
  readonly loaded: Promise<void>
  #items = new Map<string, string>()
  #key: Promise<CryptoKey> | null = null
  #revision = 0
  /** The database did not open. The ciphertext may hold the outbox's key, so it is left for the next page load. */
  #isUnread = false

  constructor(person: string) {
    this.person = person
    this.loaded = this.#load()
  }

  read(key: string): string | null {
    return this.#items.get(key) ?? null
  }

  /** If the browser cannot store the value, it lasts until the page is closed. */
  write(key: string, value: string | null): boolean {
    if (value === this.read(key)) return true
    if (value === null) this.#items.delete(key)
    else this.#items.set(key, value)
    this.#save().catch(() => {
      this.#key = null
    })
    return true
  }

  async #load(): Promise<void> {
    // The key is ready before the first write, which a reload may follow at once.
    this.#key = loadKey()
    this.#key.catch(() => {})
    const sealed = tabItems.read(sealedKey)
    if (sealed === null) return
    const key = await this.#key.catch(() => null)
    this.#isUnread = key === null
    if (key === null) return
    try {
      const bytes = Uint8Array.from(atob(sealed), (character) => character.charCodeAt(0))
      const plain = await decrypt(key, this.person, bytes)
      this.#items = new Map([...JSON.parse(new TextDecoder().decode(plain)), ...this.#items])
    } catch {
      // The store is another user's, or a sign-out has deleted its key.
    }
  }

  async #save(): Promise<void> {
    const revision = ++this.#revision
    const isWanted = () => current === this && revision === this.#revision
    if (this.#isUnread || !isWanted()) return
    this.#key ??= loadKey()
    const key = await this.#key
    if (!isWanted()) return
    const plain = new TextEncoder().encode(JSON.stringify([...this.#items]))
    const sealed = await encrypt(key, this.person, plain)
    if (!isWanted()) return
    tabItems.write(sealedKey, toText(sealed))
  }
}

let current: TabStore | null = null

export async function openTabStore(person: string): Promise<Items> {
  if (current?.person !== person) current = new TabStore(person)
  const store = current
  await store.loaded
  return store
}

/** Later writes to the store that was open stay in memory. */
export function closeTabStore(): void {
  current = null
}
