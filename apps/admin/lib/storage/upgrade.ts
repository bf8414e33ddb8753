/**
 * Reads what the pages of earlier releases left in the browser. Unsent drafts, messages and attachments are the user's data, so
 * they are converted to today's form. Caches are ignored, and the node refills them.
 */
import { transact } from './databases.ts'
import { browserItems, readJson, tabItems } from './items.ts'

/** Up to 0.4.0, these items of the tab store were kept as plain text. */
const plainKeys = ['holdfast-unsent', 'holdfast-unsent-answers']

export const plainTabItems = (): [key: string, value: string][] =>
  plainKeys.flatMap((key): [string, string][] => {
    const value = tabItems.read(key)
    return value === null ? [] : [[key, value]]
  })

/** Call this only after the tab store has saved the items. */
export function removePlainTabItems(): void {
  for (const key of plainKeys) tabItems.write(key, null)
}

/** Up to 0.4.0, only the stored session said whose data the browser holds. */
export const unrecordedOwner = (): string | undefined =>
  readJson<{ person?: string }>(browserItems, 'holdfast-stored-session')?.person

interface FormerUploads<Description> {
  descriptions: Description[]
  contents: [upload: number, content: Blob][]
}

/**
 * Up to 0.4.0, an unsent attachment was 2 rows: its description in `facts`, and a Blob in `content`. The rows stay until the
 * attachment is sent or removed, so that an interrupted conversion cannot lose it.
 */
export async function formerUploads<Description>(tab: string): Promise<FormerUploads<Description>> {
  const found: FormerUploads<Description> = { descriptions: [], contents: [] }
  const range = IDBKeyRange.bound([tab], [tab, []])
  const keys = await transact('uploads', 'readonly', (rows) => rows.getAllKeys(range))
  for (const key of keys as [tab: string, upload: number, part: string | number][]) {
    const [, upload, part] = key
    if (part !== 'facts' && part !== 'content') continue
    const row = await transact('uploads', 'readonly', (rows) => rows.get(key))
    if (row === undefined) continue
    if (part === 'facts') found.descriptions.push(row)
    else found.contents.push([upload, row])
  }
  return found
}

/** Up to 0.4.0, the cached history had no `people`. */
export const isCurrentHistory = (history: object): boolean => 'people' in history

/** Up to 0.4.0, a cached alarm had neither `state` nor `actions`. */
export const isCurrentAlarm = (alarm: object): boolean => 'actions' in alarm
