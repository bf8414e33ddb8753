import { HoldfastError } from '../contract/errors.ts'
import { closeCodes } from '../contract/protocol.ts'
import { ConnectionStoppedError, isErrorCode, isFinal, type Refusal, UnreachableError } from './errors.ts'

/** A refusal in an `error` frame: final, or one that passes. */
export function refusalOf({ code, message, text }: Refusal): Error {
  const known = isErrorCode(code) ? code : 'internal'
  return isFinal(known)
    ? new ConnectionStoppedError(known, text ?? message)
    : new UnreachableError(message, { cause: new HoldfastError(known, text ?? message) })
}

/** What a closed socket means. `statedReason` is the node's last error, which says more than the close code that follows it. */
export function closeReason(
  url: string,
  event: { code: number; reason: string },
  statedReason: string | undefined,
): Error {
  const { code, reason } = event
  if (code === closeCodes.revoked)
    return new ConnectionStoppedError('session-ended', statedReason ?? (reason || 'Your access was revoked.'))
  if (code === closeCodes.unauthenticated)
    return new ConnectionStoppedError('unauthenticated', statedReason ?? (reason || 'Sign in again.'))
  if (code === closeCodes.tooLarge || code === closeCodes.badFrame)
    return new ConnectionStoppedError(
      code === closeCodes.tooLarge ? 'too-large' : 'bad-request',
      statedReason ?? `The node rejected data from this client (${reason || code}).`,
    )
  return new UnreachableError(statedReason ?? `${url} closed the connection (${reason || code}).`)
}

/** @param otherwise when it says none */
export function messageOf(cause: unknown, otherwise = 'unknown reason'): string {
  if (typeof cause === 'object' && cause !== null && 'message' in cause && typeof cause.message === 'string')
    return cause.message
  return typeof cause === 'string' ? cause : otherwise
}
