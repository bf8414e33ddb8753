/**
 * What outlives the page of files that are on their way: it is kept in the browser, for the tab in which they were attached, until the
 * message is sent or given up. What belongs to no open tab any more is removed by the next one that looks.
 */
import { type BrowserStore, inStore, openStore, withStore } from '@holdfast/api/client/browser-store'
import type { FileUpload } from './file-upload.ts'

export interface KeptUpload
  extends Pick<FileUpload, 'key' | 'name' | 'type' | 'size' | 'photoPlace' | 'isPaused' | 'begun' | 'id'> {
  place: string
}

const store: BrowserStore = { database: 'holdfast-uploads', store: 'uploads' }
const storageKey = 'holdfast-uploads'
const lockPrefix = 'holdfast-uploads '
/** The browser copies what it keeps. Larger files have to be chosen again after a reload. */
const keptBytes = 1024 ** 3

/** Keys begin with the tab and the upload, and end with what stands there. */
const below = (...begin: (string | number)[]) => IDBKeyRange.bound(begin, [...begin, []])

export class UploadShelf {
  readonly #tab: string
  readonly #contents = new Map<number, Blob>()
  readonly #database = openStore(store)
  #release = () => {}

  constructor(person: string) {
    this.#tab = tabOf(person)
  }

  /** Tells other tabs that this one is open, until `close` or the end of the page. */
  open(): void {
    const { promise, resolve } = Promise.withResolvers<void>()
    this.#release = resolve
    void navigator.locks.request(lockPrefix + this.#tab, { mode: 'shared' }, () => promise)
  }

  close(): void {
    this.#release()
  }

  async load(): Promise<KeptUpload[]> {
    try {
      await this.#removeClosed()
      const database = await this.#database
      const rows: unknown[] = await inStore(database, 'readonly', (all) => all.getAll(below(this.#tab)))
      return rows.filter((row) => !(row instanceof Blob)) as KeptUpload[]
    } catch {
      return []
    }
  }

  async content(key: number): Promise<Blob | null> {
    const known = this.#contents.get(key)
    if (known !== undefined) return known
    const row = [this.#tab, key, 'content']
    return (await inStore(await this.#database, 'readonly', (rows) => rows.get(row))) ?? null
  }

  keep(upload: KeptUpload, content?: Blob): void {
    const { key, size } = upload
    if (content !== undefined) this.#contents.set(key, content)
    void this.#do((rows) => rows.put(upload, [this.#tab, key, 'facts']))
    if (content !== undefined && size <= keptBytes)
      void this.#do((rows) => rows.put(content, [this.#tab, key, 'content']))
  }

  drop(key: number): void {
    this.#contents.delete(key)
    void this.#do((rows) => rows.delete(below(this.#tab, key)))
  }

  async #do(change: (rows: IDBObjectStore) => IDBRequest): Promise<void> {
    try {
      const database = await this.#database
      // Nothing is kept of who signed out.
      if (sessionStorage.getItem(storageKey) === this.#tab) await inStore(database, 'readwrite', change)
    } catch {
      // A browser that keeps nothing, or no more, still has it until the page is closed.
    }
  }

  async #removeClosed(): Promise<void> {
    const database = await this.#database
    const { held = [] } = await navigator.locks.query()
    const open = new Set([lockPrefix + this.#tab, ...held.map(({ name }) => name)])
    const keys = (await inStore(database, 'readonly', (rows) => rows.getAllKeys())) as [string, number][]
    const closed = new Set(keys.map(([tab]) => tab).filter((tab) => !open.has(lockPrefix + tab)))
    for (const tab of closed) await inStore(database, 'readwrite', (rows) => rows.delete(below(tab)))
  }
}

/** The name of this tab, another one for each person who signs in there. */
function tabOf(person: string): string {
  const known = sessionStorage.getItem(storageKey)
  if (known?.startsWith(`${person} `)) return known
  const tab = `${person} ${crypto.randomUUID()}`
  sessionStorage.setItem(storageKey, tab)
  return tab
}

/** Removes what this tab has kept. */
export async function forgetUploads(): Promise<void> {
  const tab = sessionStorage.getItem(storageKey)
  if (tab === null) return
  sessionStorage.removeItem(storageKey)
  await withStore(store, 'readwrite', (rows) => rows.delete(below(tab))).catch(() => {})
}
