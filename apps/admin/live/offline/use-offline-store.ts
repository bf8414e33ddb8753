'use client'
import type { Client } from '@holdfast/api/client'
import { useEffect, useState, useSyncExternalStore } from 'react'
/** Connects the message store to the tab's messaging connection. */
import type { Items } from '../../lib/storage/items.ts'
import { openTabStore } from '../../lib/storage/tab-store.ts'
import type { Messaging } from '../messaging.ts'
import { readAgainMs, type StoreStatus, storeStatus, subscribeStoreStatus } from './message-store.ts'
import { loadOutbox } from './retention.ts'
import { type History, readHistory, StoredHistory } from './stored-history.ts'
import { StoredOutbox } from './stored-outbox.ts'

/** A connected tab gives another tab this long to send its own message. */
const takeOverMs = 3_000

export const useStoreStatus = (): StoreStatus =>
  useSyncExternalStore(subscribeStoreStatus, storeStatus, () => 'off')

interface Stored {
  outbox: StoredOutbox
  history: History | null
  tabStore: Items
}

/** The store's contents, read afresh for each connection, which `deviceKey` identifies; null while it is being read. */
export function useStored(person: string, deviceKey: unknown): Stored | null {
  const [loaded, setLoaded] = useState<{ person: string; deviceKey: unknown; stored: Stored }>()
  useEffect(() => {
    let isWanted = true
    void Promise.all([loadOutbox(person), readHistory(person), openTabStore(person)]).then(
      ([contents, history, tabStore]) => {
        if (isWanted)
          setLoaded({
            person,
            deviceKey,
            stored: { outbox: new StoredOutbox(person, contents), history, tabStore },
          })
      },
    )
    return () => {
      isWanted = false
    }
  }, [person, deviceKey])
  return loaded?.person === person && loaded.deviceKey === deviceKey ? loaded.stored : null
}

interface Parts extends Stored {
  person: string
  client: Client
  messaging: Messaging
}

/** Returns the function that disconnects them. */
export function connectStore({ person, client, messaging, outbox, history }: Parts): () => void {
  let isStopped = false
  let timer: ReturnType<typeof setTimeout> | undefined
  const adopt = async () => {
    timer = undefined
    const changes = await outbox.changes()
    if (isStopped) return
    if (changes === null) timer ??= setTimeout(adopt, readAgainMs)
    else messaging.adopt(changes)
  }
  if (outbox.initial.isIncomplete) void adopt()
  const endings = [
    () => clearTimeout(timer),
    outbox.watch(() => {
      if (messaging.state.link.state === 'live') timer ??= setTimeout(adopt, takeOverMs)
      else void adopt()
    }),
    // Policy may allow storage again, or the browser may have room again.
    subscribeStoreStatus(() => {
      if (storeStatus() === 'on') void outbox.setSends(messaging.state.sends)
    }),
  ]
  const storedHistory = new StoredHistory({ person, client, messaging })
  storedHistory.start(history)
  return () => {
    isStopped = true
    storedHistory.stop()
    for (const end of endings) end()
  }
}
