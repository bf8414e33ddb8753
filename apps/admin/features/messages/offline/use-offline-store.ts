'use client'
/** Connects the message store to the tab's messaging connection. */
import type { Client } from '@holdfast/api/client'
import { useEffect, useState, useSyncExternalStore } from 'react'
import type { Messaging } from '../messaging.ts'
import { type StoreStatus, storeStatus, subscribeStoreStatus } from './message-store.ts'
import { loadOutbox } from './retention.ts'
import { StoredOutbox } from './stored-outbox.ts'

/** A connected tab gives another tab this long to send its own message. */
const takeOverMs = 3_000

export const useStoreStatus = (): StoreStatus =>
  useSyncExternalStore(subscribeStoreStatus, storeStatus, () => 'off')

/** The stored outbox, read afresh for each connection, which `deviceKey` identifies; null while it is being read. */
export function useStoredOutbox(person: string, deviceKey: unknown): StoredOutbox | null {
  const [loaded, setLoaded] = useState<{ person: string; deviceKey: unknown; outbox: StoredOutbox }>()
  useEffect(() => {
    let isWanted = true
    void loadOutbox(person).then((contents) => {
      if (isWanted) setLoaded({ person, deviceKey, outbox: new StoredOutbox(person, contents) })
    })
    return () => {
      isWanted = false
    }
  }, [person, deviceKey])
  return loaded?.person === person && loaded.deviceKey === deviceKey ? loaded.outbox : null
}

interface Parts {
  person: string
  client: Client
  messaging: Messaging
  outbox: StoredOutbox
}

/** Returns the function that disconnects them. */
export function connectStore({ person, client, messaging, outbox }: Parts): () => void {
  let isStopped = false
  let timer: ReturnType<typeof setTimeout> | undefined
  const adopt = async () => {
    timer = undefined
    const changes = await outbox.changes()
    if (!isStopped) messaging.adopt(changes)
  }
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
  import('./stored-history.ts').then(
    ({ StoredHistory }) => {
      if (isStopped) return
      const history = new StoredHistory({ person, client, messaging })
      endings.push(() => history.stop())
      void history.start()
    },
    // The node went away or was updated while the page loaded. The next page load stores the history.
    () => {},
  )
  return () => {
    isStopped = true
    for (const end of endings) end()
  }
}
