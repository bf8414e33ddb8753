/**
 * The outbox's key decides how long it lasts. Every open tab has a copy, which survives a reload. While policy allows storage,
 * the message store has one too, so that the outbox survives the last tab. `offline/retention.ts` deletes that copy.
 */
import { SharedTable } from '../../lib/storage/shared-table.ts'
import { openTabStore } from '../../lib/storage/tab-store.ts'
import { hasFormerOutbox } from '../../lib/storage/upgrade.ts'
import { noteWrite, readRows, removeHistory, storeStatus, writeRows } from '../offline/message-store.ts'
import { Outbox } from './outbox.ts'

const tabItem = 'holdfast-outbox-secret'

/** A tab hands the secret to later tabs as the name of a Web Lock, which the browser keeps in memory only. */
function loadSecret(person: string, closed: Promise<void>): Promise<string> {
  const prefix = `holdfast-outbox-secret ${person} `
  const choose = async (): Promise<string> => {
    const [{ held = [] }, stored, tab] = await Promise.all([
      navigator.locks.query(),
      readRows<{ secret: string }>(person, 'secret'),
      openTabStore(person),
    ])
    const shared = held.find(({ name }) => name?.startsWith(prefix))?.name?.slice(prefix.length)
    const known = shared ?? stored?.[0]?.secret ?? tab.read(tabItem)
    // A new secret would make the stored outbox unreadable.
    if (known === null && stored === null) throw new Error('The message store cannot be read.')
    const secret = known ?? crypto.randomUUID() + crypto.randomUUID()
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
    const keep = () => void writeRows(person, 'secret', [['outbox', { secret }]])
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
