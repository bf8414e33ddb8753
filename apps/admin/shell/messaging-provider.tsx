'use client'
import { type ReactNode, useContext, useEffect, useReducer, useState } from 'react'
import { useUnloadWarning } from '../components/dialogs/unsaved-changes.ts'
import { useIsAway } from '../components/hooks/use-is-away.ts'
import { Ringer } from '../features/alarms/ringer/ringer.ts'
import { RingerContext } from '../features/alarms/ringer/use-ringer.ts'
import { useApprovedKey } from '../features/devices/browser/use-browser-device.ts'
import { announceUnsent } from '../features/identity/sign-out/announce-unsent.ts'
import { SignOutQuestion } from '../features/identity/sign-out/sign-out-question.tsx'
import { UrgentInbox } from '../features/messaging/urgent/urgent-inbox.ts'
import { UrgentContext } from '../features/messaging/urgent/use-urgent.ts'
import { api, liveQueries, queryClient, trpc } from '../lib/api.ts'
import { setAlarmSession } from '../lib/auth/alarm-session.ts'
import { onRecovery } from '../lib/connection/reachability.ts'
import { browserItems } from '../lib/storage/items.ts'
import { setUnthrottledTimer } from '../lib/unthrottled-timer.ts'
import { AlarmStore } from '../live/alarms/alarm-store.ts'
import { storeAnswers, storeOpenAlarms } from '../live/alarms/stored-alarms.ts'
import { unstoredSources } from '../live/alarms/unstored-sources.ts'
import { AlarmsContext } from '../live/alarms/use-alarms.ts'
import type { LiveState } from '../live/live-state.ts'
import { Messaging } from '../live/messaging.ts'
import { afterSessionCheck } from '../live/offline/offline-session.ts'
import { releaseEvicted } from '../live/offline/retention.ts'
import { useServiceWorker } from '../live/offline/service-worker.ts'
import { connectStore, useStored, useStoreStatus } from '../live/offline/use-offline-store.ts'
import { hasUnsent, idsWithFiles } from '../live/outbox/sends.ts'
import { Unsent } from '../live/outbox/unsent.ts'
import { removeFile, sendFile } from '../live/uploads/send-file.ts'
import { UploadShelf } from '../live/uploads/upload-shelf.ts'
import { Uploads } from '../live/uploads/uploads.ts'
import { MessagingContext, useLiveOr } from '../live/use-messaging.tsx'
import { useAllowed, useSession } from '../session/use-session.ts'
import { connectWaitMs, createPageClient } from './page-client.ts'
import { QueryConnection } from './query-connection.tsx'
import { type Dialled, useChatFailover } from './use-chat-failover.ts'

/** A member behind a load balancer lists no other nodes. */
function isCluster(): boolean {
  const me = queryClient.getQueryData(trpc.auth.me.queryKey())
  return me?.others.length !== 0 || Boolean(me.answeredBy)
}

interface Stores {
  messaging: Messaging
  urgent: UrgentInbox
  alarms: AlarmStore
  ringer: Ringer
}

/** One connection for messages under all pages, so that each can say that there is news. */
export function MessagingProvider({ children }: { children: ReactNode }) {
  const may = useAllowed()
  // Until a second factor is added the node refuses the connection, and a client does not try again.
  const isRefused = useSession().factorDue?.isOver === true
  const [stores, setStores] = useState<Stores | null>(null)
  const [attempt, reconnect] = useReducer((count: number) => count + 1, 0)
  // Before the first render, whose queries then leave together on the connection.
  useState(() => isRefused || liveQueries.expectConnection(connectWaitMs))
  return (
    <MessagingContext value={stores?.messaging ?? null}>
      {!isRefused &&
        (may('frame.sync') ? (
          <Connection key={attempt} onChange={setStores} onAdmitted={reconnect} />
        ) : (
          <QueryConnection key={attempt} onAdmitted={reconnect} />
        ))}
      <UrgentContext value={stores?.urgent ?? null}>
        <AlarmsContext value={stores?.alarms ?? null}>
          <RingerContext value={stores?.ringer ?? null}>{children}</RingerContext>
        </AlarmsContext>
      </UrgentContext>
      <SignOutQuestion />
    </MessagingContext>
  )
}

/** Made again when this browser becomes an approved device or ceases to be one. */
function Connection({
  onChange,
  onAdmitted,
}: {
  onChange: (stores: Stores | null) => void
  onAdmitted: () => void
}) {
  const { personId, sessionId } = useSession()
  const key = useApprovedKey()
  const isAway = useIsAway()
  const messaging = useContext(MessagingContext)
  const [uploads] = useState(() => new Uploads(sendFile, new UploadShelf(personId), removeFile))
  useEffect(() => {
    uploads.start()
    const ending = onRecovery(() => uploads.retry())
    const onOnline = () => uploads.resume()
    window.addEventListener('online', onOnline)
    return () => {
      window.removeEventListener('online', onOnline)
      ending()
      uploads.stop()
    }
  }, [uploads])
  const [dialled, setDialled] = useState<Dialled | null>(null)
  const failover = useChatFailover(dialled, uploads)
  const stored = useStored(personId, key)
  useEffect(() => {
    if (key === undefined || stored === null) return
    const { client, nodes, end } = createPageClient({ key, failover: () => failover.current, onAdmitted })
    const made = new Messaging(client, {
      unsent: new Unsent(personId, stored.tabStore, stored.outbox),
      uploads,
      isCluster,
    })
    releaseEvicted()
    const urgent = new UrgentInbox({ client, live: made, personId, storage: browserItems })
    const alarms = new AlarmStore({
      client,
      list: (query) => api.alarms.list.query(query),
      unstoredSources: unstoredSources(key, setUnthrottledTimer),
    })
    const isConnected = () => client.state === 'live'
    const ringer = new Ringer({ alarms, urgent, isConnected, personId, storage: browserItems })
    const onStorage = () => urgent.onStorageChange()
    window.addEventListener('storage', onStorage)
    const onLinkUp = () => {
      uploads.retry()
      // Files, members and pins need the channel at the core. If this fails, the first message creates it.
      for (const { provisional, peer } of client.channels.values())
        if (provisional && peer) void api.channels.direct.mutate({ person: peer.id }).catch(() => {})
    }
    let wasDisconnected = false
    const endings = [
      end,
      () => window.removeEventListener('storage', onStorage),
      ringer.start(),
      urgent.start(),
      alarms.start(),
      storeAnswers({ person: personId, alarms, tabStore: stored.tabStore }),
      announceUnsent(made, alarms),
      storeOpenAlarms({ person: personId, client, alarms }),
      connectStore({ person: personId, client, messaging: made, ...stored }),
      client.on('state', ({ state }) => {
        if (state === 'live' && wasDisconnected) uploads.resume()
        wasDisconnected = state === 'waiting' || (wasDisconnected && state !== 'live')
      }),
      // Files go to the core first. The link may also have come back while there was no connection.
      client.on('notice', ({ home: coreLink }) => {
        if (coreLink?.isConnected) onLinkUp()
      }),
      client.on('state', ({ state }) => {
        if (state === 'live' && client.home?.isConnected) onLinkUp()
      }),
      afterSessionCheck(personId, () => {
        made.start()
        setDialled({ client, nodes })
      }),
    ]
    onChange({ messaging: made, urgent, alarms, ringer })
    return () => {
      for (const each of endings) each()
      made.stop()
      onChange(null)
    }
  }, [key, personId, stored, uploads, failover, onChange, onAdmitted])
  useEffect(() => messaging?.setPresence(isAway ? 'away' : 'online'), [messaging, isAway])
  const isLive = useLiveOr(false, (state) => state.link.state === 'live')
  useServiceWorker(isLive)
  useEffect(() => (isLive ? setAlarmSession(sessionId) : undefined), [isLive, sessionId])
  const isStored = useStoreStatus() === 'on'
  // Without a connection, waiting would not help a stored message. Attachments are kept in the tab only.
  const isSafe = ({ link, sends }: LiveState) =>
    isStored && link.state !== 'live' && idsWithFiles(sends).length === 0
  useUnloadWarning(useLiveOr(false, (state) => hasUnsent(state.sends) && !isSafe(state)))
  return null
}
