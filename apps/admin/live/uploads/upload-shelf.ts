/**
 * Keeps a tab's unsent attachments across a reload. Their names and progress are in the tab store. Their contents are in a
 * database if policy allows storage, and otherwise only in memory. Contents of closed tabs are removed by the next tab that loads.
 *
 * Contents are stored as encrypted chunks, not as a Blob: Chromium keeps the file of a deleted Blob while any tab has a handle to it.
 */
import { transact } from '../../lib/storage/databases.ts'
import { decrypt, encrypt, loadKey } from '../../lib/storage/encryption.ts'
import { type Items, readJson, tabItems } from '../../lib/storage/items.ts'
import { openTabStore } from '../../lib/storage/tab-store.ts'
import { formerUploads } from '../../lib/storage/upgrade.ts'
import { mayStore } from '../offline/stored-session.ts'
import type { FileUpload } from './file-upload.ts'

export interface KeptUpload
  extends Pick<FileUpload, 'key' | 'name' | 'type' | 'size' | 'photoPlace' | 'isPaused' | 'begun' | 'id'> {
  place: string
}

const storageKey = 'holdfast-uploads'
const lockPrefix = 'holdfast-uploads '
/** The browser copies what it keeps. Larger files have to be chosen again after a reload. */
const keptBytes = 1024 ** 3
const chunkBytes = 4 * 1024 ** 2

type RowKey = [tab: string, upload: number, offset: number]

const read = <Row>(key: RowKey) => transact<Row | undefined>('uploads', 'readonly', (rows) => rows.get(key))

const below = (...begin: (string | number)[]) => IDBKeyRange.bound(begin, [...begin, []])

type ContentDetails = Pick<FileUpload, 'key' | 'size' | 'type'>
type Descriptions = Record<number, KeptUpload | undefined>

export class UploadShelf {
  readonly #person: string
  readonly #tab: string
  readonly #contents = new Map<number, Blob>()
  readonly #tabStore: Promise<Items>
  #release = () => {}

  constructor(person: string) {
    this.#person = person
    this.#tab = tabOf(person)
    this.#tabStore = openTabStore(person)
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
    const described = readJson<Descriptions>(await this.#tabStore, storageKey) ?? {}
    const former = await this.#removeClosed()
      .then(() => formerUploads<KeptUpload>(this.#tab))
      .catch(() => ({ descriptions: [], contents: [] }))
    for (const [key, content] of former.contents) this.#contents.set(key, content)
    return [
      ...former.descriptions.filter(({ key }) => !(key in described)),
      ...Object.values(described).filter((each) => each !== undefined),
    ]
  }

  /** @returns null if the browser does not have all of it */
  async content(upload: ContentDetails): Promise<Blob | null> {
    return this.#contents.get(upload.key) ?? (await this.#readChunks(upload))
  }

  keep(upload: KeptUpload, content?: Blob): void {
    const { key, size } = upload
    void this.#describe({ [key]: upload })
    if (content === undefined) return
    this.#contents.set(key, content)
    if (size <= keptBytes) this.#writeChunks(key, content).catch(() => {})
  }

  drop(key: number): void {
    this.#contents.delete(key)
    void this.#describe({ [key]: undefined })
    transact('uploads', 'readwrite', (rows) => rows.delete(below(this.#tab, key))).catch(() => {})
  }

  async #describe(change: Descriptions): Promise<void> {
    const store = await this.#tabStore
    store.write(storageKey, JSON.stringify({ ...readJson<Descriptions>(store, storageKey), ...change }))
  }

  async #writeChunks(key: number, content: Blob): Promise<void> {
    // The attachment may be removed, or another tab may sign out, during any step.
    const isWanted = () => this.#contents.has(key) && mayStore(this.#person)
    const secret = await loadKey()
    for (let offset = 0; offset < content.size && isWanted(); offset += chunkBytes) {
      const plain = await content.slice(offset, offset + chunkBytes).arrayBuffer()
      const chunk = await encrypt(secret, this.#person, plain)
      const put = (rows: IDBObjectStore): IDBRequest =>
        isWanted() ? rows.put(chunk, [this.#tab, key, offset]) : rows.count()
      await transact('uploads', 'readwrite', put)
    }
  }

  async #readChunks({ key, size, type }: ContentDetails): Promise<Blob | null> {
    const secret = await loadKey()
    const parts: Blob[] = []
    for (let offset = 0; offset < size; offset += chunkBytes) {
      const chunk = await read<Uint8Array<ArrayBuffer>>([this.#tab, key, offset])
      const plain = chunk && (await decrypt(secret, this.#person, chunk).catch(() => undefined))
      if (plain === undefined) return null
      parts.push(new Blob([plain]))
    }
    return new Blob(parts, { type })
  }

  async #removeClosed(): Promise<void> {
    const { held = [] } = await navigator.locks.query()
    const open = new Set([lockPrefix + this.#tab, ...held.map(({ name }) => name)])
    const keys = (await transact('uploads', 'readonly', (rows) => rows.getAllKeys())) as RowKey[]
    const closed = new Set(keys.map(([tab]) => tab).filter((tab) => !open.has(lockPrefix + tab)))
    for (const tab of closed) await transact('uploads', 'readwrite', (rows) => rows.delete(below(tab)))
  }
}

/** The name of this tab, another one for each person who signs in there. */
function tabOf(person: string): string {
  const known = tabItems.read(storageKey)
  if (known?.startsWith(`${person} `)) return known
  const tab = `${person} ${crypto.randomUUID()}`
  tabItems.write(storageKey, tab)
  return tab
}
