/** The UI's IndexedDB databases. The device key has its own, in the client library. */
import { type BrowserStore, inStore, openStore } from '@holdfast/api/client/browser-store'

const databases = {
  messages: { database: 'holdfast-messages', store: 'rows' },
  outbox: { database: 'holdfast-outbox', store: 'rows' },
  outboxKey: { database: 'holdfast-outbox-key', store: 'rows' },
  /** Only `live/outbox/upgrade.ts` reads it. */
  uploads: { database: 'holdfast-uploads', store: 'uploads' },
  tabKey: { database: 'holdfast-tab-key', store: 'key' },
  failover: { database: 'holdfast-failover', store: 'credential' },
} satisfies Record<string, BrowserStore>

export type DatabaseName = keyof typeof databases

/** A sign-out without a connection still needs the failover token, which is removed when its session has ended. */
const kept: readonly string[] = ['failover'] satisfies DatabaseName[]

/** Some browsers never answer while their storage is locked. */
const timeoutMs = 3_000

const connections = new Map<DatabaseName, Promise<IDBDatabase>>()
const deletions = new Map<DatabaseName, Promise<void>>()

function connect(name: DatabaseName): Promise<IDBDatabase> {
  return new Promise((resolve, reject) => {
    setTimeout(() => reject(new Error('IndexedDB did not open.')), timeoutMs)
    openStore(databases[name]).then((database) => {
      // An open connection would block the deletion, by this tab or another.
      database.onversionchange = () => {
        database.close()
        connections.delete(name)
      }
      resolve(database)
    }, reject)
  })
}

/** Transactions and deletions run in the order of the calls. */
export async function transact<T>(
  name: DatabaseName,
  mode: IDBTransactionMode,
  use: (rows: IDBObjectStore) => IDBRequest<T>,
  hasFollowUps = false,
): Promise<T> {
  await deletions.get(name)
  const connection = connections.get(name) ?? connect(name)
  connections.set(name, connection)
  try {
    return await inStore(await connection, mode, use, hasFollowUps)
  } catch (error) {
    // Clearing the site's data closes the connection.
    if (connections.get(name) === connection) connections.delete(name)
    throw error
  }
}

/** Deleted rows stay readable in the browser's log files. Deleting their database makes the browser rewrite those files. */
export function deleteDatabase(name: DatabaseName): Promise<void> {
  const remove = () =>
    new Promise<unknown>((resolve) => {
      setTimeout(resolve, timeoutMs)
      const request = indexedDB.deleteDatabase(databases[name].database)
      request.onsuccess = resolve
      request.onerror = resolve
    })
  const ignore = () => {}
  // A tab that does not close its connection delays the deletion, so the rows go first.
  const deletion = transact(name, 'readwrite', (rows) => rows.clear())
    .then(remove, remove)
    .then(ignore, ignore)
  deletions.set(name, deletion)
  return deletion
}

export async function wipeDatabases(): Promise<void> {
  const names = Object.keys(databases).filter((name) => !kept.includes(name)) as DatabaseName[]
  await Promise.all(names.map(deleteDatabase))
}
