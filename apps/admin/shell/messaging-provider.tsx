'use client'
import { type ReactNode, useContext, useEffect, useMemo, useReducer, useState } from 'react'
import { useUnloadWarning } from '../components/dialogs/unsaved-changes.ts'
import { useIsAway } from '../components/hooks/use-is-away.ts'
import { Ringer } from '../features/alarms/ringer/ringer.ts'
import { RingerContext } from '../features/alarms/ringer/use-ringer.ts'
import { useApprovedKey } from '../features/devices/browser/use-browser-device.ts'
import { useVouchers } from '../features/devices/browser/use-vouchers.ts'
import { SignOutQuestion } from '../features/identity/sign-out/sign-out-question.tsx'
import { UrgentInbox } from '../features/messaging/urgent/urgent-inbox.ts'
import { UrgentContext } from '../features/messaging/urgent/use-urgent.ts'
import { api, liveQueries, queryClient, trpc } from '../lib/api.ts'
import { setAlarmSession } from '../lib/auth/alarm-session.ts'
import { onRecovery } from '../lib/connection/reachability.ts'
import { browserItems } from '../lib/storage/items.ts'
import { requestPersistence } from '../lib/storage/persistence.ts'
import { setUnthrottledTimer } from '../lib/unthrottled-timer.ts'
import { AlarmStore } from '../live/alarms/alarm-store.ts'
import { shareDismissals, storeOpenAlarms } from '../live/alarms/stored-alarms.ts'
import { unstoredSources } from '../live/alarms/unstored-sources.ts'
import { AlarmsContext } from '../live/alarms/use-alarms.ts'
import { Messaging } from '../live/messaging.ts'
import { afterSessionCheck } from '../live/offline/offline-session.ts'
import { useServiceWorker } from '../live/offline/service-worker.ts'
import { type History, readHistory, StoredHistory } from '../live/offline/stored-history.ts'
import { hasContent } from '../live/outbox/draft.ts'
import { openOutbox } from '../live/outbox/open-outbox.ts'
import { isAtRisk } from '../live/outbox/operation.ts'
import { useIsOutboxDurable, useOutbox } from '../live/outbox/use-outbox.ts'
import { removeFile, sendFile } from '../live/uploads/send-file.ts'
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
  useVouchers()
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

/** The stored history, read afresh for each connection, which `deviceKey` identifies; null while it is being read. */
function useStored(person: string, deviceKey: unknown): { history: History | null } | null {
  const [loaded, setLoaded] = useState<{ person: string; deviceKey: unknown; history: History | null }>()
  useEffect(() => {
    let isWanted = true
    void readHistory(person).then((history) => isWanted && setLoaded({ person, deviceKey, history }))
    return () => {
      isWanted = false
    }
  }, [person, deviceKey])
  return loaded?.person === person && loaded.deviceKey === deviceKey ? loaded : null
}

/** The outbox's uploads, which go on whether or not there is a connection for messages. */
function useUploads(person: string): Uploads {
  const uploads = useMemo(
    () => new Uploads({ outbox: openOutbox(person), send: sendFile, removeFile }),
    [person],
  )
  useEffect(() => {
    const listening = new AbortController()
    window.addEventListener('online', () => uploads.resume(), listening)
    window.addEventListener('focus', () => uploads.takeOver(), listening)
    const endings = [uploads.start(), onRecovery(() => uploads.retry()), () => listening.abort()]
    return () => {
      for (const end of endings) end()
    }
  }, [uploads])
  return uploads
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
  const uploads = useUploads(personId)
  const [dialled, setDialled] = useState<Dialled | null>(null)
  const failover = useChatFailover(dialled, uploads)
  const stored = useStored(personId, key)
  useEffect(() => {
    if (key === undefined || stored === null) return
    const { client, nodes, end } = createPageClient({ key, failover: () => failover.current, onAdmitted })
    const outbox = openOutbox(personId)
    const made = new Messaging(client, { outbox, uploads, isCluster })
    const storedHistory = new StoredHistory({ person: personId, client, messaging: made })
    storedHistory.start(stored.history)
    const urgent = new UrgentInbox({ client, live: made, personId, storage: browserItems })
    const alarms = new AlarmStore({
      client,
      outbox,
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
      alarms.answers.start(),
      shareDismissals({ person: personId, alarms }),
      storeOpenAlarms({ person: personId, client, alarms }),
      () => storedHistory.stop(),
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
  useEffect(() => (isLive ? requestPersistence() : undefined), [isLive])
  const hasUnsent = useOutbox(({ operations }) => operations.some(isAtRisk))
  const isSending = useOutbox(({ operations }) => operations.some((each) => isAtRisk(each) && !each.failure))
  const hasUnsavedDraft = useOutbox(
    ({ drafts, status }) => status !== 'saved' && Object.values(drafts).some(hasContent),
  )
  const isDurable = useIsOutboxDurable()
  // Without a connection, waiting would not help a stored operation.
  useUnloadWarning(hasUnsavedDraft || (hasUnsent && !isDurable) || (isSending && isLive))
  return null
}
