/** What a browser keeps for this site in IndexedDB. */

export interface BrowserStore {
  database: string
  store: string
}

type Use<T> = (store: IDBObjectStore) => IDBRequest<T>

/** Opens a database with one store. @throws what IndexedDB says */
export function openStore({ database, store }: BrowserStore): Promise<IDBDatabase> {
  return new Promise((resolve, reject) => {
    const request = indexedDB.open(database, 1)
    request.onupgradeneeded = () => request.result.createObjectStore(store)
    request.onsuccess = () => resolve(request.result)
    request.onerror = () => reject(request.error)
  })
}

/**
 * Makes one request in a transaction of its own, after those that were made before.
 * @param hasFollowUps whether the result of a request leads to further requests
 * @returns its result once the transaction is complete @throws what IndexedDB says
 */
export function inStore<T>(
  database: IDBDatabase,
  mode: IDBTransactionMode,
  use: Use<T>,
  hasFollowUps = false,
): Promise<T> {
  return new Promise<T>((resolve, reject) => {
    const [store = ''] = database.objectStoreNames
    const transaction = database.transaction(store, mode)
    const request = use(transaction.objectStore(store))
    transaction.oncomplete = () => resolve(request.result)
    transaction.onabort = () => reject(transaction.error)
    // Otherwise a page that is closed meanwhile takes it back. Chromium would complete a committed read before it has a large value.
    if (mode === 'readwrite' && !hasFollowUps) transaction.commit()
  })
}

/** Opens a store for one request. */
export async function withStore<T>(place: BrowserStore, mode: IDBTransactionMode, use: Use<T>): Promise<T> {
  const database = await openStore(place)
  try {
    return await inStore(database, mode, use)
  } finally {
    database.close()
  }
}
