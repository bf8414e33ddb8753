/** Follows the session on every page: applies retention.ts, and opens the chat from the stored session before the node responds. */
import type { Caller } from '@holdfast/api/contract/calls'
import { matchQuery, type QueryCacheNotifyEvent } from '@tanstack/react-query'
import { api, queryClient, trpc } from '../../lib/api.ts'
import { setAlarmSession } from '../../lib/auth/alarm-session.ts'
import { onSessionEnd, reportSessionEnd } from '../../lib/auth/session-end.ts'
import { reachability } from '../../lib/connection/reachability.ts'
import { failureOf, signedOutCodes } from '../../lib/errors.ts'
import { paths } from '../../lib/paths.ts'
import { forgetUnsent } from '../outbox/unsent.ts'
import { forgetUploads } from '../uploads/upload-shelf.ts'
import { setStoreEnabled } from './message-store.ts'
import { expireIfDue, onSessionConfirmed, onSessionRefused, removeStoredMessages } from './retention.ts'
import { readHistory, restoredAt, restoreQueries } from './stored-history.ts'
import { mayStore, readItem, sessionKey, signOutKey, storedSession, writeItem } from './stored-session.ts'

/** A network that drops packets gives no error, so the chat dials after this time even without a response. */
const checkTimeoutMs = 3_000
const expiryCheckMs = 30_000
/** Limits an attempt to end the session, and is the interval between attempts. */
const signOutTimeoutMs = 5_000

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

async function forgetTab(): Promise<void> {
  forgetUnsent()
  await Promise.all([removeStoredMessages(), forgetUploads()])
}

/** Ends the session at the node. Scripts cannot remove its cookie, so a failed attempt is repeated at the next contact. */
async function endSession(): Promise<void> {
  try {
    await api.auth.logout.mutate(undefined, { signal: AbortSignal.timeout(signOutTimeoutMs) })
  } catch (error) {
    if (!signedOutCodes.has(failureOf(error).code)) return
  }
  writeItem(signOutKey, null)
}

async function finishSignOut(): Promise<void> {
  if (readItem(signOutKey) === null) return
  try {
    const { sessionId } = await api.auth.me.query(undefined, {
      signal: AbortSignal.timeout(signOutTimeoutMs),
    })
    if (sessionId === readItem(signOutKey)) await endSession()
    else writeItem(signOutKey, null)
  } catch (error) {
    if (signedOutCodes.has(failureOf(error).code)) writeItem(signOutKey, null)
  }
}

/** Deletes everything that this browser stores of the person, then ends the session. Works without a connection. */
export async function signOut(sessionId: string): Promise<void> {
  setAlarmSession(null)
  // Its response would be reported as a session that ended unexpectedly.
  void queryClient.cancelQueries(trpc.auth.me.pathFilter())
  // Removing the stored session first makes room for the marker.
  const forgotten = forgetTab()
  const isMarked = writeItem(signOutKey, sessionId)
  await forgotten
  if (isMarked) await endSession()
  // Without the marker nothing would repeat the call, so the person has to see its failure.
  else await api.auth.logout.mutate()
}

function onQueryEvent(event: QueryCacheNotifyEvent): void {
  if (event.type !== 'updated' || !matchQuery(trpc.auth.me.pathFilter(), event.query)) return
  const { action } = event
  if (action.type === 'success' && !action.manual) {
    const me: Caller = action.data
    if (me.sessionId !== readItem(signOutKey)) onSessionConfirmed(me)
    else {
      reportSessionEnd('unauthenticated')
      void endSession()
    }
  } else if (action.type === 'failed' || action.type === 'error') {
    const { code } = failureOf(action.error)
    if (code === 'unreachable') void restoreSession()
    else if (code === 'device-revoked') void removeStoredMessages()
    // The node is back but cannot confirm the restored session: its error replaces the stored chat.
    if (code !== 'unreachable' && !signedOutCodes.has(code) && event.query.state.dataUpdatedAt === restoredAt)
      void queryClient.resetQueries(trpc.auth.me.pathFilter())
  }
}

function onOtherTab({ key, newValue }: StorageEvent): void {
  const me = meQuery()?.data
  if (me === undefined) return
  if (key === signOutKey && newValue === me.sessionId) {
    void forgetTab()
    reportSessionEnd('unauthenticated')
  } else if (key === sessionKey && !mayStore(me.personId)) {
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
  expireIfDue()
  void finishSignOut()
  void restoreSession()
  const expiring = setInterval(checkExpiry, expiryCheckMs)
  const signingOut = setInterval(finishSignOut, signOutTimeoutMs)
  window.addEventListener('storage', onOtherTab)
  const endings = [queryClient.getQueryCache().subscribe(onQueryEvent), onSessionEnd(onSessionRefused)]
  return () => {
    clearInterval(expiring)
    clearInterval(signingOut)
    window.removeEventListener('storage', onOtherTab)
    for (const end of endings) end()
  }
}
