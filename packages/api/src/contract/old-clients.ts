/**
 * Error codes for clients of version 0.1. They take a code that they do not know for a network failure: over HTTP they report
 * that no Holdfast node answered, and over the WebSocket they reconnect without end. So they get the nearest code they know.
 */
import type { ErrorCode } from './errors.ts'

/** The codes of version 0.1. This list never changes. */
type FirstCode =
  | 'bad-request'
  | 'too-large'
  | 'unauthenticated'
  | 'wrong-credentials'
  | 'locked-out'
  | 'rate-limited'
  | 'device-pending'
  | 'device-revoked'
  | 'device-required'
  | 'proof-invalid'
  | 'session-ended'
  | 'must-change-password'
  | 'forbidden'
  | 'not-found'
  | 'name-taken'
  | 'conflict'
  | 'already-set-up'
  | 'wrong-code'
  | 'weak-password'
  | 'not-member'
  | 'channel-archived'
  | 'too-many'
  | 'busy'
  | 'disk-full'
  | 'read-only'
  | 'no-quorum'
  | 'shutting-down'
  | 'internal'

/** A new code without a row here does not compile. */
const substitutes: Record<Exclude<ErrorCode, FirstCode>, FirstCode> = {
  'code-needed': 'forbidden',
  'passkey-needed': 'forbidden',
  'factor-required': 'forbidden',
  'proof-needed': 'forbidden',
  'wrong-key': 'wrong-code',
}

export const codeForFirstRelease = (code: ErrorCode): ErrorCode =>
  (substitutes as Partial<Record<ErrorCode, ErrorCode>>)[code] ?? code

/**
 * Whether a User-Agent names the command or the SDK of version 0.1. The SDK sends one only if the program sets it; without one,
 * its requests cannot be told from those of a 0.2 client, which needs the exact code.
 */
export const isFirstReleaseAgent = (userAgent: string): boolean =>
  /(?:^| )holdfast-(?:cli|sdk)\/0\.1(?!\d)/.test(userAgent)
