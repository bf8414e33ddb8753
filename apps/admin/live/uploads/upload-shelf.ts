/**
 * Keeps a tab's unsent attachments across a reload. Their names and progress are in the tab store. Their contents are in a
 * database if policy allows storage, and otherwise only in memory. Contents of closed tabs are removed by the next tab that loads.
 */
import { transact } from '../../lib/storage/databases.ts'
import { type Items, readJson, tabItems } from '../../lib/storage/items.ts'
import { openTabStore } from '../../lib/storage/tab-store.ts'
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

/** Keys begin with the tab and the upload, and end with what stands there. */
const below = (...begin: (string | number)[]) => IDBKeyRange.bound(begin, [...begin, []])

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
    const rows = await this.#removeClosed()
      .then(() =>
        transact<(KeptUpload | Blob)[]>('uploads', 'readonly', (all) => all.getAll(below(this.#tab))),
      )
      .catch(() => [])
    // Version 0.4.0 kept the descriptions in the database.
    const previous = rows.flatMap((row) => (row instanceof Blob || row.key in described ? [] : [row]))
    return [...previous, ...Object.values(described).filter((each) => each !== undefined)]
  }

  async content(key: number): Promise<Blob | null> {
    const known = this.#contents.get(key)
    if (known !== undefined) return known
    return (await transact('uploads', 'readonly', (rows) => rows.get([this.#tab, key, 'content']))) ?? null
  }

  keep(upload: KeptUpload, content?: Blob): void {
    const { key, size } = upload
    void this.#describe({ [key]: upload })
    if (content === undefined) return
    this.#contents.set(key, content)
    // A sign-out in another tab may have come while the database was opening.
    const put = (rows: IDBObjectStore): IDBRequest =>
      mayStore(this.#person) ? rows.put(content, [this.#tab, key, 'content']) : rows.count()
    if (size <= keptBytes) transact('uploads', 'readwrite', put).catch(() => {})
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

  async #removeClosed(): Promise<void> {
    const { held = [] } = await navigator.locks.query()
    const open = new Set([lockPrefix + this.#tab, ...held.map(({ name }) => name)])
    const keys = (await transact('uploads', 'readonly', (rows) => rows.getAllKeys())) as [string, number][]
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
