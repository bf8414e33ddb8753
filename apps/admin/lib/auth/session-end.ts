/** Carries the news that a session has ended from the calls, which know no router, to the shell, which does. */
import type { SessionCutoffs } from '@holdfast/api/contract/session-expiry'

type Listener = (reason: string, cutoffs?: SessionCutoffs) => void
const listeners = new Set<Listener>()

/** The reason for the user's own sign-out, which replaces the page itself. The refusals that follow it are not reported. */
export const signedOutReason = 'signed-out'
let isSignedOut = false

export function reportSessionEnd(reason: string, cutoffs?: SessionCutoffs): void {
  if (isSignedOut) return
  isSignedOut = reason === signedOutReason
  for (const listener of listeners) listener(reason, cutoffs)
}

/** Calls `listener` with the error code each time a call is refused because there is no session any more. */
export function onSessionEnd(listener: Listener): () => void {
  listeners.add(listener)
  return () => listeners.delete(listener)
}

const signInLock = 'holdfast sign-in'

/** A sign-in ends this browser's previous session before the new cookie arrives, so no tab may judge the session meanwhile. */
export const whileSigningIn = async <T>(signIn: () => Promise<T>): Promise<T> =>
  await (navigator.locks?.request(signInLock, signIn) ?? signIn())

/** Resolves when no tab is signing in, or when the signal aborts. */
export async function afterSignIn(signal: AbortSignal): Promise<void> {
  await navigator.locks?.request(signInLock, { mode: 'shared', signal }, () => {}).catch(() => {})
}
