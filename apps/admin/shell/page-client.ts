/** The page's one connection to the node, for messages and for queries. */

import { Client, type ClientOptions } from '@holdfast/api/client'
import type { DeviceKey } from '@holdfast/api/client/device-key'
import { NodeList } from '@holdfast/api/client/node-list'
import type { SocketLike } from '@holdfast/api/client/socket'
import { roles } from '@holdfast/api/contract/policy'
import { keepRunning } from '../features/alarms/reach/keep-running.ts'
import { reportSound } from '../features/alarms/reach/report-sound.ts'
import { liveQueries, queryClient, recheckSession, trpc } from '../lib/api.ts'
import { setNodeTime } from '../lib/clock.ts'
import { markReachable, onRecovery } from '../lib/connection/reachability.ts'
import { signedOutCodes } from '../lib/errors.ts'
import type { Failover } from '../lib/failover/failover.ts'
import { realmFor } from '../lib/failover/realms.ts'
import { setUnthrottledTimer } from '../lib/unthrottled-timer.ts'
import packageJson from '../package.json' with { type: 'json' }
import { pollWhileRefused } from './refused-connection.ts'
import type { Dialled } from './use-chat-failover.ts'

/** Somebody looks at the page and waits: a browser tries more often than a machine does. */
const backoff = { baseMs: 250, maxMs: 5_000 }
/** With the 1.5 s for the reply, another node is dialled at most 3.5 s after a node has gone silent. */
const clusterIdleMs = 2_000
/** The same after 18.5 s, for a hidden tab of someone who is not on duty. */
const hiddenIdleMs = 17_000
/** Queries wait this long for a connection that is being opened, and then use HTTP. */
export const connectWaitMs = 3_000

interface Options extends Pick<ClientOptions, 'queriesOnly'> {
  key: DeviceKey | null
  failover: () => Failover | null
  /** The node has refused this client, and would now accept a new one. */
  onAdmitted: () => void
}

/** The client connects at its `start`. `end` does not close it. */
export function createPageClient({
  key,
  failover,
  onAdmitted,
  ...options
}: Options): Dialled & { end(): void } {
  const nodes = new NodeList([window.location.origin], { backoff })
  let isOnDuty = false
  /** After a refusal the cookie may be another user's, in whose name the outbox must not be sent. */
  let isSessionInDoubt = false
  const resume = async () => {
    isSessionInDoubt = true
    const verdict = await recheckSession()
    if (verdict === 'ended') return
    isSessionInDoubt = false
    if (verdict !== 'valid') return
    nodes.answered(window.location.origin)
    client.start()
  }
  const client: Client = new Client({
    ...options,
    urls: nodes,
    credentialsAt: (url) => {
      const { token, deviceKey } = failover()?.access(key, url) ?? {}
      return token && deviceKey ? { token, deviceKey } : null
    },
    // A renewal closes the connection of the previous session. The client keeps its state, and returns with the new cookie.
    renew: ({ code }) => {
      if (signedOutCodes.has(code)) void resume()
      return signedOutCodes.has(code)
    },
    probes: !options.queriesOnly,
    openSocket: (url) => {
      if (isSessionInDoubt) throw new Error('The session is being checked.')
      return new (realmFor(url).WebSocket)(url) as unknown as SocketLike
    },
    timing: { clusterIdleMs },
    idleMs: () => (document.hidden && !isOnDuty ? hiddenIdleMs : undefined),
    setTimer: setUnthrottledTimer,
    begin: 'now',
    previews: true,
    memberChanges: false,
    program: `holdfast-browser/${packageJson.version}`,
    ...(key === null ? {} : { deviceKey: key }),
  })
  const onDuty = (data: unknown) => {
    const wasOnDuty = isOnDuty
    ;({ isOnDuty } = data as { isOnDuty: boolean })
    // A frame makes the heartbeat take up the shorter time.
    if (isOnDuty && !wasOnDuty) client.write({ t: 'ping' })
  }
  const onVisibility = () => liveQueries.setHidden(document.hidden)
  onVisibility()
  document.addEventListener('visibilitychange', onVisibility)
  const endings = [
    () => document.removeEventListener('visibilitychange', onVisibility),
    // Before `attach`, whose subscriptions follow in a later microtask. The client stores its user just after this event.
    client.on('state', ({ state }) => {
      if (state === 'syncing') queueMicrotask(() => learnRole(client.person?.role))
    }),
    liveQueries.attach(client),
    pollWhileRefused(client, onAdmitted),
    client.on('result', ({ at = Number.NaN }) => {
      setNodeTime(at)
      markReachable()
    }),
    // No node has accepted the client: the network is down or the session has ended, and this call tells which.
    client.on('state', ({ state }) => {
      if (state === 'waiting' || state === 'stopped')
        void queryClient.invalidateQueries(trpc.auth.me.pathFilter())
    }),
    // The page probes a node that is down. Its reply cuts the wait short, and the page's queries follow on the connection.
    onRecovery(() => {
      if (client.state !== 'waiting' && client.state !== 'connecting') return
      client.start()
      liveQueries.expectConnection(connectWaitMs)
    }),
  ]
  if (!options.queriesOnly)
    endings.push(
      liveQueries.subscribe('duty.mine', undefined, { onData: onDuty, isBackground: true }),
      reportSound(client),
      keepRunning(),
    )
  const end = () => {
    for (const each of endings) each()
  }
  return { client, nodes, end }
}

/** A change of role ends the connection. The page must know the new role before it subscribes again, or the node would audit refusals. */
function learnRole(reported: string | undefined): void {
  const role = roles.find((each) => each === reported)
  const key = trpc.auth.me.queryKey()
  const me = queryClient.getQueryData(key)
  if (role !== undefined && me !== undefined && me.role !== role)
    queryClient.setQueryData(key, { ...me, role })
}
