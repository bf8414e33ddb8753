import { type ErrorCode, HoldfastError } from '@holdfast/api/contract/errors'
import type { QueryError } from '@holdfast/api/contract/frames'
import { t } from '@lingui/core/macro'
import { TRPCClientError } from '@trpc/client'
import { chunkErrorText, isChunkError } from './chunk-error.ts'
import { errorText, messageOf } from './text/error-text.ts'

/** What the UI shows when a call fails. */
export interface Failure {
  /** `unreachable`: no answer came from the node. */
  code: ErrorCode | 'unreachable'
  title: string
  /** What happened and how to fix it. */
  text: string
  /** Milliseconds until it is worth trying again; null when the node did not say. */
  retryAfterMs: number | null
  /** Code failed to load; `ChunkAdvice` can replace the text. */
  isChunkError?: boolean
}

/** The one map from error codes to headings; the sentence itself comes from the node, which knows the particulars. */
export const errorTitles: Record<ErrorCode | 'unreachable', string> = {
  'bad-request': t`Check your input`,
  'too-large': t`Too large`,
  unauthenticated: t`You are not signed in`,
  'wrong-credentials': t`Incorrect login name or password`,
  'code-needed': t`An authenticator code is required`,
  'passkey-needed': t`Your passkey is required`,
  'locked-out': t`Too many attempts`,
  'rate-limited': t`Too many requests`,
  'device-pending': t`This device is awaiting approval`,
  'device-revoked': t`This device was revoked`,
  'device-required': t`An approved device is required`,
  'proof-invalid': t`The device key could not be verified`,
  'session-ended': t`Your session has ended`,
  'factor-required': t`Add a second factor first`,
  'must-change-password': t`Change your password first`,
  'proof-needed': t`Re-authentication is required`,
  forbidden: t`Your role does not allow this`,
  'not-found': t`Not found`,
  'name-taken': t`That name is taken`,
  conflict: t`This action is not possible`,
  'wrong-key': t`This key cannot decrypt the backup`,
  'already-set-up': t`This node is already set up`,
  'wrong-code': t`Incorrect code`,
  'weak-password': t`Choose a stronger password`,
  'not-member': t`You are not a member of this channel`,
  'channel-archived': t`The channel is archived`,
  'too-many': t`Limit reached`,
  busy: t`The node is busy`,
  'disk-full': t`The node’s disk is full`,
  'read-only': t`The node is currently read-only`,
  'no-quorum': t`Changes cannot be saved right now`,
  'shutting-down': t`The node is shutting down`,
  internal: t`The node could not complete the request`,
  unreachable: t`The node is not responding`,
}

/** Codes after which there is no session any more. */
export const signedOutCodes: ReadonlySet<string> = new Set(['unauthenticated', 'session-ended'])

const unreachableText = t`The browser received no response. Check the network, then try again.`

function isErrorCode(code: unknown): code is ErrorCode {
  return typeof code === 'string' && code in errorTitles
}

/** Reads whatever was thrown as a failure to show. */
export function failureOf(error: unknown): Failure {
  // The client protocol's refusals carry the code themselves.
  if (error instanceof HoldfastError)
    return {
      code: error.code,
      title: errorTitles[error.code],
      text: errorText(error),
      retryAfterMs: error.retryAfterMs,
    }
  const lacking = error instanceof TRPCClientError ? error.cause : error
  if (isChunkError(lacking))
    return { code: 'internal', ...chunkErrorText, retryAfterMs: null, isChunkError: true }
  if (error instanceof TRPCClientError) {
    const data: unknown = error.data
    if (typeof data === 'object' && data !== null && 'holdfast' in data && isErrorCode(data.holdfast)) {
      const retryAfterMs =
        'retryAfterMs' in data && typeof data.retryAfterMs === 'number' ? data.retryAfterMs : null
      return {
        code: data.holdfast,
        title: errorTitles[data.holdfast],
        text: errorText({
          code: data.holdfast,
          message: error.message,
          text: (data as QueryError['data']).text,
        }),
        retryAfterMs,
      }
    }
    return {
      code: 'unreachable',
      title: errorTitles.unreachable,
      text: unreachableText,
      retryAfterMs: null,
    }
  }
  return {
    code: 'internal',
    title: t`Something went wrong on this page`,
    text: messageOf(error),
    retryAfterMs: null,
  }
}
