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
