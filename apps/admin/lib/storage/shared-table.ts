/**
 * A table that all tabs share and that survives them. The database decides what it holds:
 *
 * 1. A change shows in its own tab at once. The changes of one task are then written in one transaction.
 * 2. The tab names the changed keys to the other tabs, which read those rows again.
 * 3. A change that cannot be written stays in its tab, over the stored row, and is tried again.
 *
 * Rows and their contents are encrypted, so they end when the last copy of the key does.
 */
import { replaceEqualDeep } from '@tanstack/react-query'
import { createStore, type StoreApi } from 'zustand/vanilla'
import { transact } from './databases.ts'
import { decrypt, encrypt } from './encryption.ts'

export interface TableState {
  rows: ReadonlyMap<string, object>
  /** Whether the first attempt to read the database is over. */
  isLoaded: boolean
  /** `saving`: closing the tab now would lose something. `failed`: the browser's storage is full or unavailable. */
  status: 'saved' | 'saving' | 'failed'
}

interface Change {
  row: object | null
  /** It must not bring back a row that another tab has deleted. */
  isUpdate: boolean
}

type Sealed = Uint8Array<ArrayBuffer>

/** The database of a device that has just started may open late. */
const retryMs = 2_000
/** The browser copies what it keeps, so a larger content stays in its tab. */
const contentBytesMax = 1024 ** 3
const chunkBytes = 4 * 1024 ** 2

const below = (...prefix: string[]) => IDBKeyRange.bound(prefix, [...prefix, []])

export class SharedTable {
  readonly store: StoreApi<TableState> = createStore<TableState>(() => ({
    rows: new Map(),
    isLoaded: false,
    status: 'saved',
  }))
  /** Combines a stored row with a change that this tab made before it could read that row. */
  merge: (stored: object, own: object | null) => object | null = (_stored, own) => own
  readonly #person: string
  readonly #unsaved = new Map<string, Change>()
  /** The contents that only this tab has, each with the function that releases its lock. */
  readonly #contents = new Map<string, { content: Blob; release: () => void }>()
  /** The keys that another tab has changed; null: any. */
  #stale: Set<string> | null = null
  #loadKey: (() => Promise<CryptoKey>) | null = null
  #tabs: BroadcastChannel | null = null
  #syncing: Promise<void> | null = null
  #hasRead = false
  #hasFailed = false
  #retry: ReturnType<typeof setTimeout> | undefined

  constructor(person: string) {
    this.#person = person
  }

  /** Until then, and after `close`, the table is in memory only. */
  open(loadKey: () => Promise<CryptoKey>): void {
    this.#loadKey = loadKey
    this.#tabs = new BroadcastChannel(`holdfast-outbox ${this.#person}`)
    this.#tabs.onmessage = ({ data }: MessageEvent<string[]>) => {
      for (const key of data) this.#stale?.add(key)
      void this.#sync()
    }
    void this.#sync()
  }

  close(): void {
    this.#loadKey = null
    this.#tabs?.close()
    this.#tabs = null
    for (const { release } of this.#contents.values()) release()
  }

  /** Null deletes the row and its content. */
  set(key: string, row: object | null): void {
    this.#change(key, { row, isUpdate: false })
  }

  update(key: string, fields: object): void {
    const known = this.store.getState().rows.get(key)
    if (known === undefined) return
    this.#change(key, { row: { ...known, ...fields }, isUpdate: this.#unsaved.get(key)?.isUpdate ?? true })
  }

  /** Stores a file under the key of its row. Other tabs wait for it while this tab holds its lock. */
  setContent(key: string, content: Blob): void {
    const { promise: released, resolve: release } = Promise.withResolvers<void>()
    this.#contents.set(key, { content, release })
    this.#publish()
    void navigator.locks.request(`holdfast-content ${key}`, async () => {
      if (!(await this.#writeContent(key, content).catch(() => false))) return released
      this.#contents.delete(key)
      this.#publish()
    })
  }

  /** Resolves when this tab can read the content, or the only tab that had it is closed. */
  async contentSettled(key: string): Promise<void> {
    if (!this.#contents.has(key))
      await navigator.locks.request(`holdfast-content ${key}`, { mode: 'shared' }, () => {})
  }

  /** @returns null if the browser does not have all of it */
  async content(key: string, { size, type }: { size: number; type: string }): Promise<Blob | null> {
    const own = this.#contents.get(key)
    if (own !== undefined) return own.content
    await this.contentSettled(key)
    const secret = await this.#key()
    const parts: Blob[] = []
    for (let offset = 0; offset < size; offset += chunkBytes) {
      const chunk = await transact<Sealed | undefined>('outbox', 'readonly', (rows) =>
        rows.get([this.#person, 'content', key, offset]),
      )
      if (chunk === undefined) return null
      parts.push(new Blob([await decrypt(secret, this.#person, chunk)]))
    }
    return new Blob(parts, { type })
  }

  /** Chunks, not a Blob: Chromium keeps the file of a deleted Blob while any tab has a handle to it. */
  async #writeContent(key: string, content: Blob): Promise<boolean> {
    if (content.size > contentBytesMax) return false
    for (let offset = 0; offset < content.size; offset += chunkBytes) {
      const plain = await content.slice(offset, offset + chunkBytes).arrayBuffer()
      const chunk = await encrypt(await this.#key(), this.#person, plain)
      if (!this.store.getState().rows.has(key)) break
      await transact('outbox', 'readwrite', (rows) => rows.put(chunk, [this.#person, 'content', key, offset]))
    }
    return true
  }

  #key(): Promise<CryptoKey> {
    return this.#loadKey?.() ?? Promise.reject(new Error('The table is closed.'))
  }

  #change(key: string, change: Change): void {
    this.#unsaved.set(key, change)
    this.#publish([[key, change.row]])
    queueMicrotask(() => void this.#sync())
  }

  #publish(changes: readonly (readonly [string, object | null])[] = []): void {
    let { rows } = this.store.getState()
    if (changes.length > 0) {
      const next = new Map(rows)
      for (const [key, row] of changes) {
        if (row !== null) next.set(key, replaceEqualDeep(rows.get(key), row))
        else if (next.delete(key)) {
          this.#contents.get(key)?.release()
          this.#contents.delete(key)
        }
      }
      rows = next
    }
    const isSaving = this.#unsaved.size + this.#contents.size > 0
    this.store.setState({ rows, status: this.#hasFailed ? 'failed' : isSaving ? 'saving' : 'saved' })
  }

  /** Writes this tab's changes and reads a row again. It also resolves if the database fails. */
  refresh(key: string): Promise<void> {
    this.#stale?.add(key)
    return this.#sync()
  }

  async #sync(): Promise<void> {
    if (this.#loadKey !== null) this.#syncing ??= this.#exchange()
    await this.#syncing
  }

  async #exchange(): Promise<void> {
    try {
      const secret = await this.#key()
      while (this.#tabs !== null && (this.#unsaved.size > 0 || this.#stale?.size !== 0)) {
        // A full database can still be read.
        await this.#read(secret)
        await this.#write(secret)
      }
      this.#hasFailed = false
    } catch {
      this.#hasFailed = true
      clearTimeout(this.#retry)
      this.#retry = setTimeout(() => void this.#sync(), retryMs)
    }
    this.#syncing = null
    this.#publish()
    this.store.setState({ isLoaded: true })
  }

  async #write(secret: CryptoKey): Promise<void> {
    const changes = [...this.#unsaved]
    if (changes.length === 0) return
    const seal = (row: object) => encrypt(secret, this.#person, new TextEncoder().encode(JSON.stringify(row)))
    const sealed = await Promise.all(changes.map(([, { row }]) => row && seal(row)))
    const tell = () => this.#tabs?.postMessage(changes.map(([key]) => key))
    const write = (rows: IDBObjectStore) => {
      for (const [index, [key, { row, isUpdate }]] of changes.entries()) {
        const path = [this.#person, 'row', key]
        const put = () => rows.put({ key, sealed: sealed[index] }, path)
        if (row === null) {
          rows.delete(path)
          rows.delete(below(this.#person, 'content', key))
        } else if (!isUpdate) put()
        else {
          const found = rows.getKey(path)
          found.onsuccess = () => found.result !== undefined && put()
        }
      }
      // The other tabs are told twice, because this one may be closed before the transaction completes.
      tell()
      return rows.count(below(this.#person, 'row'))
    }
    const hasUpdates = changes.some(([, { isUpdate }]) => isUpdate)
    await transact('outbox', 'readwrite', write, hasUpdates)
    tell()
    for (const [key, change] of changes) {
      if (this.#unsaved.get(key) === change) this.#unsaved.delete(key)
      // Another tab may have changed the row while this change hid it.
      if (change.isUpdate) this.#stale?.add(key)
    }
  }

  async #read(secret: CryptoKey): Promise<void> {
    const keys = this.#stale && [...this.#stale]
    if (keys?.length === 0) return
    this.#stale = new Set()
    const range = below(this.#person, 'row')
    const stored = await transact<{ key: string; sealed: Sealed }[]>('outbox', 'readonly', (rows) =>
      rows.getAll(keys?.length === 1 ? [this.#person, 'row', ...keys] : range),
    ).catch((error) => {
      this.#stale = null
      throw error
    })
    const changes = new Map<string, object | null>(
      (keys ?? [...this.store.getState().rows.keys()]).map((key) => [key, null]),
    )
    for (const { key, sealed } of stored) {
      if (keys !== null && !changes.has(key)) continue
      const plain = await decrypt(secret, this.#person, sealed).catch(() => null)
      changes.set(key, plain && JSON.parse(new TextDecoder().decode(plain)))
      // Its key has ended with the tabs that held it.
      if (plain === null && !this.#unsaved.has(key)) this.#unsaved.set(key, { row: null, isUpdate: false })
    }
    for (const [key, own] of this.#hasRead ? [] : [...this.#unsaved]) {
      const row = changes.get(key)
      if (row) this.set(key, this.merge(row, own.row))
    }
    this.#hasRead = true
    this.#publish([...changes].filter(([key]) => !this.#unsaved.has(key)))
  }
}
