import { matchQuery, type QueryCacheNotifyEvent } from '@tanstack/react-query'
import { queryClient, trpc } from '../../lib/api.ts'
import { rememberLinkedSession } from '../../lib/auth/linked-sessions.ts'
import { onSessionEnd, reportSessionEnd } from '../../lib/auth/session-end.ts'
import { reachability } from '../../lib/connection/reachability.ts'
import { failureOf, signedOutCodes } from '../../lib/errors.ts'
import { paths } from '../../lib/paths.ts'
import { signedOutSession, signOutKey } from '../../lib/storage/sign-out-marker.ts'
import { followWipes } from '../../lib/storage/wipe.ts'
import { finishSignOut, followSignOut } from '../sign-out/sign-out.ts'
import { setStoreEnabled } from './message-store.ts'
import {
  expireIfDue,
  type Me,
  onSessionConfirmed,
  onSessionRefused,
  removeStoredMessages,
} from './retention.ts'
import { readHistory, restoredAt, restoreQueries } from './stored-history.ts'
import { mayStore, sessionKey, storedSession } from './stored-session.ts'

/** A network that drops packets gives no error, so the chat dials after this time even without a response. */
const checkTimeoutMs = 3_000
const expiryCheckMs = 30_000
const signOutRetryMs = 5_000

const meQuery = () => queryClient.getQueryState(trpc.auth.me.queryKey())

async function restoreSession(): Promise<void> {
  const stored = storedSession()
  const isWanted = () =>
    window.location.pathname.startsWith(paths.messages()) &&
    meQuery()?.data === undefined &&
    (meQuery()?.error == null || failureOf(meQuery()?.error).code === 'unreachable') &&
    mayStore(stored?.person ?? '')
  if (stored === null || !isWanted()) return
  const history = await readHistory(stored.person)
  if (history === null || !isWanted()) return
  restoreQueries([...history.queries, { key: trpc.auth.me.queryKey(), data: stored.me }])
  setStoreEnabled(true)
}

/**
 * Calls `start` once the node has confirmed that the session is that of `person`, or has failed to respond. Until then the cookie
 * may be another user's, in whose name the stored outbox must not be sent.
 * @returns the function that cancels this
 */
export function afterSessionCheck(person: string, start: () => void): () => void {
  const finish = () => {
    cancel()
    if (meQuery()?.data?.personId === person) start()
  }
  const check = () => {
    if (meQuery()?.dataUpdatedAt !== restoredAt || meQuery()?.fetchFailureCount) finish()
  }
  const timer = setTimeout(finish, checkTimeoutMs)
  const unsubscribe = queryClient.getQueryCache().subscribe(check)
  const cancel = () => {
    clearTimeout(timer)
    unsubscribe()
  }
  check()
  return cancel
}

function onQueryEvent(event: QueryCacheNotifyEvent): void {
  if (event.type !== 'updated' || !matchQuery(trpc.auth.me.pathFilter(), event.query)) return
  const { action } = event
  if (action.type === 'success' && !action.manual) {
    const me: Me = action.data
    if (me.sessionId !== signedOutSession()) onSessionConfirmed(me)
    else {
      reportSessionEnd('unauthenticated')
      void finishSignOut()
    }
  } else if (action.type === 'failed' || action.type === 'error') {
    const { code } = failureOf(action.error)
    if (code === 'unreachable') void restoreSession()
    else if (code === 'device-revoked') removeStoredMessages()
    // The node is back but cannot confirm the restored session: its error replaces the stored chat.
    if (code !== 'unreachable' && !signedOutCodes.has(code) && event.query.state.dataUpdatedAt === restoredAt)
      void queryClient.resetQueries(trpc.auth.me.pathFilter())
  }
}

function onOtherTab({ key, newValue }: StorageEvent): void {
  const me = meQuery()?.data
  if (me === undefined) return
  if (key === signOutKey && newValue === me.sessionId) void followSignOut()
  else if (key === sessionKey && !mayStore(me.personId)) {
    setStoreEnabled(false)
    void queryClient.invalidateQueries(trpc.auth.me.pathFilter())
    checkExpiry()
  }
}

function checkExpiry(): void {
  expireIfDue()
  const isExpired = storedSession()?.me === null && meQuery()?.data !== undefined
  if (isExpired && !reachability().reachable) reportSessionEnd('session-ended')
}

/** Returns the function that stops it. */
export function followSession(): () => void {
  rememberLinkedSession()
  expireIfDue()
  void finishSignOut()
  void restoreSession()
  const expiring = setInterval(checkExpiry, expiryCheckMs)
  const signingOut = setInterval(finishSignOut, signOutRetryMs)
  window.addEventListener('storage', onOtherTab)
  const endings = [
    queryClient.getQueryCache().subscribe(onQueryEvent),
    onSessionEnd(onSessionRefused),
    followWipes(),
  ]
  return () => {
    clearInterval(expiring)
    clearInterval(signingOut)
    window.removeEventListener('storage', onOtherTab)
    for (const end of endings) end()
  }
}
