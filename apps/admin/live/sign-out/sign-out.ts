/**
 * Signs this browser out.
 *
 * 1. The page stops showing content, wipes the storage and marks the session as signed out. This needs no connection.
 * 2. Each address of the facility is an origin with its own cookie and storage, so the page looks for the user's sessions at
 *    other origins (`other-origins.ts`).
 * 3. It ends its own session. If the node is unreachable, any page of this origin repeats steps 2 and 3 later.
 * 4. It loads another page, which frees the content in memory.
 */
import { api, queryClient, trpc } from '../../lib/api.ts'
import { linkedSessions } from '../../lib/auth/linked-sessions.ts'
import { reportSessionEnd, signedOutReason } from '../../lib/auth/session-end.ts'
import { reachability } from '../../lib/connection/reachability.ts'
import { failureOf, signedOutCodes } from '../../lib/errors.ts'
import { failoverNode } from '../../lib/failover/current-node.ts'
import { paths } from '../../lib/paths.ts'
import { setSignedOutSession, signedOutAt, signedOutSession } from '../../lib/storage/sign-out-marker.ts'
import { removeEverything } from '../offline/retention.ts'
import { planVisits, respondingOrigins, saveVisits, type Visit } from './other-origins.ts'

const callTimeoutMs = 5_000
/** Held while a tab ends the session, which it needs until it has listed the others. */
const lockName = 'holdfast sign-out'

const withTimeout = () => ({ signal: AbortSignal.timeout(callTimeoutMs) })

const withLock = async <T>(work: () => Promise<T>): Promise<T> =>
  await (navigator.locks?.request(lockName, work) ?? work())

/** Only a page's own node can sign it in, so after a failover the next page is that of the working node. */
const nextOrigin = (): string => (reachability().reachable && failoverNode()) || window.location.origin

type Visitable = (origins: string[]) => Promise<string[]>

/** Ends this computer's sessions at the origins that the page cannot visit. @returns the visits for the rest */
async function endOtherSessions(
  visitable: Visitable,
  createdBefore = Number.POSITIVE_INFINITY,
): Promise<Visit[]> {
  // An edge node cannot list them during an outage, but it can end the page's own.
  const all = await api.auth.sessions.query(undefined, withTimeout()).catch(() => [])
  const sessions = all.filter(({ current, createdAt }) => current || createdAt < createdBefore)
  const { origin } = window.location
  const { visits, ended } = await planVisits(sessions, { origin, linked: linkedSessions(), visitable })
  await Promise.allSettled(ended.map((id) => api.auth.endSession.mutate({ id }, withTimeout())))
  return visits
}

/** The marker stays until the node has confirmed the end. */
function unmarkIfEnded(error: unknown): void {
  if (signedOutCodes.has(failureOf(error).code)) setSignedOutSession(null)
}

const endOwnSession = (): Promise<void> =>
  api.auth.logout.mutate(undefined, withTimeout()).then(() => setSignedOutSession(null), unmarkIfEnded)

let isFinishing = false

/** Repeats a sign-out that did not reach the node. The page may be in use by now, so it visits nothing, and later sessions remain. */
export async function finishSignOut(): Promise<void> {
  if (isFinishing || signedOutSession() === null) return
  isFinishing = true
  await withLock(async () => {
    if (signedOutSession() === null) return
    const { sessionId } = await api.auth.me.query(undefined, withTimeout())
    if (sessionId !== signedOutSession()) return setSignedOutSession(null)
    await endOtherSessions(async () => [], signedOutAt())
    await endOwnSession()
  }).catch(unmarkIfEnded)
  isFinishing = false
}

function signOutOfOrigin(sessionId: string, visitable: Visitable): Promise<Visit[]> {
  return withLock(async () => {
    // Its response would be taken for a valid session.
    void queryClient.cancelQueries(trpc.auth.me.pathFilter())
    // The wipe makes room for the marker.
    const wiped = removeEverything()
    setSignedOutSession(sessionId)
    reportSessionEnd(signedOutReason)
    await wiped
    const visits = await endOtherSessions(visitable)
    await endOwnSession()
    return visits
  })
}

export async function signOut(sessionId: string): Promise<void> {
  // The page cannot come back from a visit while its own node is down, so it visits only the node at which it stays.
  const visits = await signOutOfOrigin(sessionId, async (origins) =>
    failoverNode() === null ? respondingOrigins(origins) : origins.filter((each) => each === nextOrigin()),
  )
  const origin = nextOrigin()
  const here = visits.find((visit) => visit.origin === origin)
  if (here !== undefined) window.location.replace(origin + paths.signOut(here.sessions))
  else if (visits.length > 0 && saveVisits(visits)) window.location.replace(paths.signOut())
  else window.location.replace(origin + paths.login())
}

/** The sign-out at a visited origin. The page that began it takes care of all other origins. */
export async function signOutOnVisit(sessionId: string): Promise<void> {
  await signOutOfOrigin(sessionId, async (origins) => origins)
}

/** Another tab is signing out. */
export async function followSignOut(): Promise<void> {
  reportSessionEnd(signedOutReason)
  // React removes the warnings about unsent input in a later task.
  await withLock(() => new Promise((resolve) => setTimeout(resolve)))
  window.location.replace(nextOrigin() + paths.login())
}
