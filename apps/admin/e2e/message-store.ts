import type { Page } from '@playwright/test'

/** Runs in the page. It neither creates a database nor blocks its deletion. */
export async function readStore(part: 'rows' | 'chunks' = 'rows') {
  const result = <T>(request: IDBRequest<T>) =>
    new Promise<T | null>((resolve) => {
      request.addEventListener('success', () => resolve(request.result))
      request.addEventListener('error', () => resolve(null))
    })
  const read = async (name: string) => {
    const opening = indexedDB.open(name)
    opening.onupgradeneeded = () => opening.transaction?.abort()
    const database = await result(opening)
    const store = database?.transaction('rows').objectStore('rows')
    const [keys, rows] = store ? await Promise.all([result(store.getAllKeys()), result(store.getAll())]) : []
    database?.close()
    return (rows ?? []).map((row, index) => ({ row, key: keys?.[index] as string[] }))
  }
  const [messages, outbox] = [await read('holdfast-messages'), await read('holdfast-outbox')]
  if (part === 'chunks') return String(outbox.filter(({ key }) => key[1] === 'content').length)
  const rows = messages.map(({ row }) => row)
  const secret = (await read('holdfast-outbox-key'))[0]?.row
  if (secret === undefined) return JSON.stringify(rows)
  const bytes = (text?: string) => new TextEncoder().encode(text)
  const digest = await crypto.subtle.digest('SHA-256', bytes(secret))
  const outboxKey = await crypto.subtle.importKey('raw', digest, 'AES-GCM', false, ['decrypt'])
  for (const { row, key } of outbox.filter(({ key }) => key[1] === 'row')) {
    const algorithm = { name: 'AES-GCM', iv: row.sealed.subarray(0, 12), additionalData: bytes(key[0]) }
    const plain = await crypto.subtle.decrypt(algorithm, outboxKey, row.sealed.subarray(12)).catch(() => null)
    if (plain !== null) rows.push(JSON.parse(new TextDecoder().decode(plain)))
  }
  return JSON.stringify(rows)
}

/** Everything that a reader of the browser's profile finds in the message store and the outbox, as text. */
export const stored = (page: Page) => page.evaluate(readStore, 'rows' as const)

/** The number of stored chunks of unsent attachments. */
export const storedChunks = async (page: Page) => Number(await page.evaluate(readStore, 'chunks' as const))

/** Writes what earlier versions stored: the 2 rows of an attachment and a draft in 0.4.0, and a queued message in 0.5.0. */
export const storePreviousOutbox = (
  page: Page,
  unsent: { person: string; place: string; name: string; text: string },
) =>
  page.evaluate(async ({ person, place, name, text }) => {
    const put = async (database: string, store: string, rows: [row: object, key: IDBValidKey][]) => {
      const opening = indexedDB.open(database)
      opening.onupgradeneeded = () => opening.result.createObjectStore(store)
      await new Promise((resolve) => opening.addEventListener('success', resolve))
      const transaction = opening.result.transaction(store, 'readwrite')
      for (const [row, key] of rows) transaction.objectStore(store).put(row, key)
      await new Promise((resolve) => transaction.addEventListener('complete', resolve))
      opening.result.close()
    }
    const tab = `${person} tab`
    sessionStorage.setItem('holdfast-uploads', tab)
    const drafts = { [place]: 'A draft of 0.4.0' }
    sessionStorage.setItem('holdfast-unsent', JSON.stringify({ person, drafts, sends: {} }))
    const content = new File([text], name, { type: 'application/octet-stream' })
    const progress = { photoPlace: null, isPaused: false, begun: null, id: null }
    await put('holdfast-uploads', 'uploads', [
      [{ key: 1, place, name, type: content.type, size: content.size, ...progress }, [tab, 1, 'facts']],
      [content, [tab, 1, 'content']],
    ])
    const send = { id: '01', body: 'Queued by 0.5.0', priority: 'normal', reply: null, at: 1, failure: null }
    await put('holdfast-messages', 'rows', [[{ channel: place, send }, [person, 'send', send.id]]])
  }, unsent)
