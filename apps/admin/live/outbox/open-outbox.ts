/**
 * The outbox's key decides how long it lasts. Every open tab has a copy, which survives a reload. While policy allows storage,
 * a database has one too, so that the outbox survives the last tab. `offline/retention.ts` deletes that copy.
 */
import { transact } from '../../lib/storage/databases.ts'
import { SharedTable } from '../../lib/storage/shared-table.ts'
import { openTabStore } from '../../lib/storage/tab-store.ts'
import { hasFormerOutbox } from '../../lib/storage/upgrade.ts'
import { noteWrite, removeHistory, storeStatus } from '../offline/message-store.ts'
import { mayStore } from '../offline/stored-session.ts'
import { Outbox } from './outbox.ts'

const tabItem = 'holdfast-outbox-secret'

/** A tab hands the secret to later tabs as the name of a Web Lock, which the browser keeps in memory only. */
function loadSecret(person: string, closed: Promise<void>): Promise<string> {
  const prefix = `holdfast-outbox-secret ${person} `
  const choose = async (): Promise<string> => {
    const [{ held = [] }, stored, tab] = await Promise.all([
      navigator.locks.query(),
      transact<string | undefined>('outboxKey', 'readonly', (rows) => rows.get(person)),
      openTabStore(person),
    ])
    const shared = held.find(({ name }) => name?.startsWith(prefix))?.name?.slice(prefix.length)
    const secret = shared ?? stored ?? tab.read(tabItem) ?? crypto.randomUUID() + crypto.randomUUID()
    tab.write(tabItem, secret)
    await new Promise<void>((granted) => {
      void navigator.locks.request(prefix + secret, { mode: 'shared' }, () => {
        granted()
        return closed
      })
    })
    return secret
  }
  return navigator.locks.request('holdfast-outbox-choice', choose).then((secret) => secret)
}

async function storeSecret(person: string, secret: string): Promise<void> {
  if (!mayStore(person)) return
  // A sign-out in another tab may have come while the database was opening.
  const put = (rows: IDBObjectStore): IDBRequest =>
    mayStore(person) ? rows.put(secret, person) : rows.count()
  const isStored = await transact('outboxKey', 'readwrite', put).then(
    () => true,
    () => false,
  )
  noteWrite('secret', isStored)
}

let current: { outbox: Outbox; close: () => void } | null = null

/** The page's outbox. It outlives connections and sessions, and ends when another user signs in. */
export function openOutbox(person: string): Outbox {
  if (current?.outbox.person === person) return current.outbox
  closeOutbox()
  const table = new SharedTable(person)
  const outbox = new Outbox(person, table)
  const { promise: closed, resolve: close } = Promise.withResolvers<void>()
  const loadKey = async (): Promise<CryptoKey> => {
    const secret = await loadSecret(person, closed)
    const keep = () => void storeSecret(person, secret)
    keep()
    void closed.then(storeStatus.subscribe((status) => status === 'on' && keep()))
    const digest = await crypto.subtle.digest('SHA-256', new TextEncoder().encode(secret))
    return crypto.subtle.importKey('raw', digest, 'AES-GCM', false, ['encrypt', 'decrypt'])
  }
  let key: Promise<CryptoKey> | null = null
  table.open(() => {
    key ??= loadKey().catch((error) => {
      key = null
      throw error
    })
    return key
  })
  const stop = table.store.subscribe(({ status }, before) => {
    if (status === before.status) return
    noteWrite('outbox', status !== 'failed')
    // The history can be loaded again, so it makes room.
    if (status === 'failed') void removeHistory(person)
  })
  void hasFormerOutbox(person).then(
    async (has) => has && (await import('./upgrade.ts')).takeOver(outbox, table),
  )
  current = {
    outbox,
    close() {
      stop()
      close()
      table.close()
    },
  }
  return outbox
}

/** Later changes to the outbox that was open stay in memory. */
export function closeOutbox(): void {
  current?.close()
  current = null
}
