import type { Page } from '@playwright/test'

/** Runs in the page. */
export async function readStore() {
  const result = <T>(request: IDBRequest<T>) =>
    new Promise<T>((resolve) => request.addEventListener('success', () => resolve(request.result)))
  const database = await result(indexedDB.open('holdfast-messages'))
  const rows = await result(database.transaction('rows').objectStore('rows').getAll())
  database.close()
  return JSON.stringify(rows)
}

/** Everything in the message store, as text. */
export const stored = (page: Page) => page.evaluate(readStore)
