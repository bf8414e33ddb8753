/** Carries the news that a session has ended from the calls, which know no router, to the shell, which does. */
import type { SessionCutoffs } from '@holdfast/api/contract/session-expiry'
import { createStore } from 'zustand'

const lastEnd = createStore<{ reason: string; cutoffs?: SessionCutoffs | undefined }>(() => ({ reason: '' }))

/** The reason for the user's own sign-out, which replaces the page itself. The refusals that follow it are not reported. */
export const signedOutReason = 'signed-out'

export function reportSessionEnd(reason: string, cutoffs?: SessionCutoffs): void {
  if (lastEnd.getState().reason !== signedOutReason) lastEnd.setState({ reason, cutoffs })
}

/** Calls `listener` with the error code each time a call is refused because there is no session any more. */
export function onSessionEnd(listener: (reason: string, cutoffs?: SessionCutoffs) => void): () => void {
  return lastEnd.subscribe(({ reason, cutoffs }) => listener(reason, cutoffs))
}

const signInLock = 'holdfast sign-in'
/** A frozen tab does not release its locks, so the work starts without the lock after this time. */
const lockWaitMs = 15_000

async function withSignInLock<T>(mode: LockMode, work: () => Promise<T>): Promise<T> {
  let result: Promise<T> | undefined
  const start = () => (result ??= work())
  await navigator.locks
    ?.request(signInLock, { mode, signal: AbortSignal.timeout(lockWaitMs) }, start)
    .catch(() => {})
  return await start()
}

/** A sign-in ends this browser's previous session before the new cookie arrives, so no tab may judge the session meanwhile. */
export const whileSigningIn = <T>(signIn: () => Promise<T>): Promise<T> => withSignInLock('exclusive', signIn)

/** No tab signs in until `check` has finished, so its verdict is about the cookie that the browser still has. */
export const betweenSignIns = <T>(check: () => Promise<T>): Promise<T> => withSignInLock('shared', check)
