import type { Page } from '@playwright/test'

/** Runs in the page. It neither creates the database nor blocks its deletion. */
export async function readStore() {
  const result = <T>(request: IDBRequest<T>) =>
    new Promise<T | null>((resolve) => {
      request.addEventListener('success', () => resolve(request.result))
      request.addEventListener('error', () => resolve(null))
    })
  const opening = indexedDB.open('holdfast-messages')
  opening.onupgradeneeded = () => opening.transaction?.abort()
  const database = await result(opening)
  const rows = database && (await result(database.transaction('rows').objectStore('rows').getAll()))
  database?.close()
  return JSON.stringify(rows ?? [])
}

/** Everything in the message store, as text. */
export const stored = (page: Page) => page.evaluate(readStore)

/** The number of stored chunks of unsent attachments. */
export const storedChunks = (page: Page) =>
  page.evaluate(
    () =>
      new Promise<number>((resolve, reject) => {
        const opening = indexedDB.open('holdfast-uploads')
        opening.onerror = () => reject(opening.error)
        opening.onsuccess = () => {
          const count = opening.result.transaction('uploads').objectStore('uploads').count()
          count.onsuccess = () => resolve(count.result)
        }
      }),
  )

/** Writes the 2 rows that version 0.4.0 stored for an attachment whose upload had not started. */
export const storePreviousAttachment = (page: Page, file: { place: string; name: string; text: string }) =>
  page.evaluate(async ({ place, name, text }) => {
    const opening = indexedDB.open('holdfast-uploads')
    await new Promise((resolve) => opening.addEventListener('success', resolve))
    const transaction = opening.result.transaction('uploads', 'readwrite')
    const rows = transaction.objectStore('uploads')
    const tab = sessionStorage.getItem('holdfast-uploads') ?? ''
    const content = new File([text], name, { type: 'application/octet-stream' })
    const progress = { photoPlace: null, isPaused: false, begun: null, id: null }
    rows.put({ key: 1, place, name, type: content.type, size: content.size, ...progress }, [tab, 1, 'facts'])
    rows.put(content, [tab, 1, 'content'])
    await new Promise((resolve) => transaction.addEventListener('complete', resolve))
    opening.result.close()
  }, file)
