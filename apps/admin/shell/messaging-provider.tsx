'use client'
import { Client } from '@holdfast/api/client'
import { NodeList } from '@holdfast/api/client/node-list'
import type { SocketLike } from '@holdfast/api/client/socket'
import { type ReactNode, useContext, useEffect, useState } from 'react'
import { useUnloadWarning } from '../components/dialogs/unsaved-changes.ts'
import { useIsAway } from '../components/hooks/use-is-away.ts'
import { AlarmStore } from '../features/alarms/store/alarm-store.ts'
import { listAlarms } from '../features/alarms/store/list-alarms.ts'
import { followChanges } from '../features/alarms/store/refresh.ts'
import { storeAnswers, storeOpenAlarms } from '../features/alarms/store/stored-alarms.ts'
import { unstoredSources } from '../features/alarms/store/unstored-sources.ts'
import { AlarmsContext } from '../features/alarms/store/use-alarms.ts'
import { useApprovedKey } from '../features/devices/browser/use-browser-device.ts'
import { SignOutQuestion } from '../features/identity/sign-out/sign-out-question.tsx'
import { UrgentInbox } from '../features/messaging/urgent/urgent-inbox.ts'
import { UrgentContext } from '../features/messaging/urgent/use-urgent.ts'
import { api, queryClient, trpc } from '../lib/api.ts'
import { onRecovery } from '../lib/connection/reachability.ts'
import { realmFor } from '../lib/failover/realms.ts'
import { setUnthrottledTimer } from '../lib/unthrottled-timer.ts'
import type { LiveState } from '../live/live-state.ts'
import { Messaging } from '../live/messaging.ts'
import { afterSessionCheck } from '../live/offline/offline-session.ts'
import { releaseEvicted } from '../live/offline/retention.ts'
import { useServiceWorker } from '../live/offline/service-worker.ts'
import { connectStore, useStored, useStoreStatus } from '../live/offline/use-offline-store.ts'
import { hasUnsent, idsWithFiles } from '../live/outbox/sends.ts'
import { Unsent } from '../live/outbox/unsent.ts'
import { followProfiles } from '../live/people/profiles.ts'
import { removeFile, sendFile } from '../live/uploads/send-file.ts'
import { UploadShelf } from '../live/uploads/upload-shelf.ts'
import { Uploads } from '../live/uploads/uploads.ts'
import { MessagingContext, useLiveOr } from '../live/use-messaging.tsx'
import packageJson from '../package.json' with { type: 'json' }
import { useAllowed, useSession } from '../session/use-session.ts'
import { type Dialled, useChatFailover } from './use-chat-failover.ts'

/** Somebody looks at the page and waits: a browser tries more often than a machine does. */
const backoffBaseMs = 250
const backoffMaxMs = 5_000

/** With the 1.5 s for the reply, another node is dialled at most 3.5 s after a node has gone silent. */
const clusterIdleMs = 2_000

/** A member behind a load balancer lists no other nodes. */
function isCluster(): boolean {
  const me = queryClient.getQueryData(trpc.auth.me.queryKey())
  return me?.others.length !== 0 || Boolean(me.answeredBy)
}

interface Stores {
  messaging: Messaging
  urgent: UrgentInbox
  alarms: AlarmStore
}

/** One connection for messages under all pages, so that each can say that there is news. */
export function MessagingProvider({ children }: { children: ReactNode }) {
  const may = useAllowed()
  // Until a second factor is added the node refuses the connection, and a client does not try again.
  const isRefused = useSession().factorDue?.isOver === true
  const [stores, setStores] = useState<Stores | null>(null)
  return (
    <MessagingContext value={stores?.messaging ?? null}>
      {may('frame.sync') && !isRefused && <Connection onChange={setStores} />}
      <UrgentContext value={stores?.urgent ?? null}>
        <AlarmsContext value={stores?.alarms ?? null}>{children}</AlarmsContext>
      </UrgentContext>
      <SignOutQuestion />
    </MessagingContext>
  )
}

/** Made again when this browser becomes an approved device or ceases to be one. */
function Connection({ onChange }: { onChange: (stores: Stores | null) => void }) {
  const { personId } = useSession()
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
    const nodes = new NodeList([window.location.origin], {
      backoff: { baseMs: backoffBaseMs, maxMs: backoffMaxMs },
    })
    const client = new Client({
      urls: nodes,
      credentialsAt: (url) => {
        const { token, deviceKey } = failover.current?.access(key, url) ?? {}
        return token && deviceKey ? { token, deviceKey } : null
      },
      openSocket: (url) => new (realmFor(url).WebSocket)(url) as unknown as SocketLike,
      timing: { clusterIdleMs },
      setTimer: setUnthrottledTimer,
      begin: 'now',
      previews: true,
      memberChanges: false,
      program: `holdfast-browser/${packageJson.version}`,
      ...(key === null ? {} : { deviceKey: key }),
    })
    const made = new Messaging(client, {
      unsent: new Unsent(personId, sessionStorage, stored.outbox),
      uploads,
      isCluster,
    })
    releaseEvicted()
    const urgent = new UrgentInbox({ client, live: made, personId, storage: localStorage })
    const alarms = new AlarmStore({
      client,
      list: listAlarms,
      unstoredSources: unstoredSources(key, setUnthrottledTimer),
    })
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
      () => window.removeEventListener('storage', onStorage),
      urgent.start(),
      alarms.start(),
      storeAnswers({ person: personId, alarms }),
      storeOpenAlarms({ person: personId, client, alarms }),
      followProfiles(client),
      followChanges(
        client,
        (topic) =>
          void queryClient.invalidateQueries((topic === 'duty' ? trpc.duty : trpc.silences).pathFilter()),
      ),
      connectStore({ person: personId, client, messaging: made, ...stored }),
      // A lost connection means a cut line or an ended session; asking who is signed in tells which.
      client.on('state', ({ state, error }) => {
        if (error !== undefined) void queryClient.invalidateQueries(trpc.auth.me.pathFilter())
        // Something may have been refused while there was no connection.
        if (state === 'live') void queryClient.invalidateQueries(trpc.messages.setAside.pathFilter())
      }),
      client.on('state', ({ state }) => {
        if (state === 'live' && wasDisconnected) uploads.resume()
        wasDisconnected = state === 'waiting' || (wasDisconnected && state !== 'live')
      }),
      // Files go home first. The line may also have come back while there was no connection.
      client.on('notice', ({ home }) => {
        if (home?.isConnected) onLinkUp()
      }),
      client.on('state', ({ state }) => {
        if (state === 'live' && client.home?.isConnected) onLinkUp()
      }),
      client.on('pending', ({ refused, from }) => {
        if (refused === true)
          void queryClient.invalidateQueries(trpc.messages.undeliveredOfPrograms.pathFilter())
        if (refused === true && from === client.person?.id)
          void queryClient.invalidateQueries(trpc.messages.setAside.pathFilter())
      }),
      // The shell asks the node every two seconds whether it is back; the answer cuts the wait short.
      onRecovery(() => made.retryNow()),
      afterSessionCheck(personId, () => {
        made.start()
        setDialled({ client, nodes })
      }),
    ]
    onChange({ messaging: made, urgent, alarms })
    return () => {
      for (const end of endings) end()
      made.stop()
      onChange(null)
    }
  }, [key, personId, stored, uploads, failover, onChange])
  useEffect(() => messaging?.setPresence(isAway ? 'away' : 'online'), [messaging, isAway])
  useServiceWorker(useLiveOr(false, (state) => state.link.state === 'live'))
  const isStored = useStoreStatus() === 'on'
  // Without a connection, waiting would not help a stored message. Attachments are kept in the tab only.
  const isSafe = ({ link, sends }: LiveState) =>
    isStored && link.state !== 'live' && idsWithFiles(sends).length === 0
  useUnloadWarning(useLiveOr(false, (state) => hasUnsent(state.sends) && !isSafe(state)))
  return null
}
