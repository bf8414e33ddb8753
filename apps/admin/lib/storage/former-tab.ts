/** Reads what a page of 0.5.0 or earlier left in this tab. Up to 0.4.0 it was plain text, and attachments were Blobs. */
import { transact } from './databases.ts'
import { decrypt, loadKey } from './encryption.ts'
import { readJson, tabItems } from './items.ts'
import { openTabStore } from './tab-store.ts'
import { formerTabName } from './upgrade.ts'

const itemKeys = ['holdfast-unsent', 'holdfast-unsent-answers', formerTabName]

interface Described {
  key: number
  size: number
  type: string
}

export interface FormerTab {
  item<T>(key: string): T | null
  /** The content is null if the browser does not have all of it. */
  uploads<Upload extends Described>(): Promise<{ upload: Upload; content: Blob | null }[]>
  remove(): Promise<void>
}

export async function readFormerTab(person: string): Promise<FormerTab> {
  const store = await openTabStore(person)
  const tab = tabItems.read(formerTabName) ?? ''
  const below = (...prefix: (string | number)[]) => IDBKeyRange.bound([tab, ...prefix], [tab, ...prefix, []])
  const read = (range: IDBKeyRange) => transact<object[]>('uploads', 'readonly', (rows) => rows.getAll(range))
  async function contentOf({ key, size, type }: Described): Promise<Blob | null> {
    const rows = await read(below(key))
    const chunks = rows.filter((row): row is Uint8Array<ArrayBuffer> => row instanceof Uint8Array)
    const parts = await Promise.all(chunks.map(async (chunk) => decrypt(await loadKey(), person, chunk)))
    const content = rows.find((row) => row instanceof Blob) ?? new Blob(parts, { type })
    return content.size === size ? content : null
  }
  return {
    item: <T>(key: string) => readJson<T>(store, key) ?? readJson<T>(tabItems, key),
    async uploads<Upload extends Described>() {
      if (!tab.startsWith(`${person} `)) return []
      const plain = (await read(below())).filter((row): row is Upload => 'place' in row)
      const uploads = { ...Object.fromEntries(plain.map((each) => [each.key, each])) }
      Object.assign(uploads, readJson(store, formerTabName))
      const withContent = async (upload: Upload) => ({
        upload,
        content: await contentOf(upload).catch(() => null),
      })
      return Promise.all(Object.values(uploads).map(withContent))
    },
    async remove() {
      for (const key of itemKeys) for (const items of [store, tabItems]) items.write(key, null)
      await transact('uploads', 'readwrite', (rows) => rows.delete(below()))
    },
  }
}
