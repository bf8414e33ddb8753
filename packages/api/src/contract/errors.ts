import { inEnglish, type NodeText } from './node-text.ts'

/** Every refusal that a client can see, and its HTTP status. The code is stable; the message is for people. */
export const errorStatus = {
  'bad-request': 400,
  'too-large': 413,
  unauthenticated: 401,
  'wrong-credentials': 401,
  /** The password is right; a code of the person's app, or their passkey, is still to be shown. */
  'code-needed': 401,
  'passkey-needed': 401,
  'locked-out': 429,
  'rate-limited': 429,
  'device-pending': 403,
  'device-revoked': 403,
  'device-required': 403,
  'proof-invalid': 401,
  'session-ended': 401,
  'must-change-password': 403,
  /** The time to add the second factor that is asked of the person has ended. */
  'factor-required': 403,
  'proof-needed': 403,
  forbidden: 403,
  'not-found': 404,
  'name-taken': 409,
  conflict: 409,
  'already-set-up': 409,
  'wrong-code': 403,
  'wrong-key': 403,
  'weak-password': 400,
  'not-member': 403,
  'channel-archived': 409,
  'too-many': 429,
  busy: 503,
  'disk-full': 507,
  'read-only': 503,
  'no-quorum': 503,
  'shutting-down': 503,
  internal: 500,
} as const

export type ErrorCode = keyof typeof errorStatus

/** Refusals that pass: the same call may succeed a little later. */
export function isTransient(code: ErrorCode): boolean {
  return code === 'busy' || code === 'rate-limited' || code === 'shutting-down' || code === 'no-quorum'
}

/** An error whose message can be translated. */
export class TextError extends Error {
  /** The message as an ID with values. */
  readonly text: NodeText | undefined
  constructor(message: string | NodeText, options?: ErrorOptions) {
    super(inEnglish(message), options)
    this.text = typeof message === 'string' ? undefined : message
  }
}

/** The message of a thrown value, for use as the cause in another text. */
export const textOfError = (error: unknown): string | NodeText =>
  (error instanceof TextError && error.text) || (error instanceof Error ? error.message : String(error))

/** The `error` frame of the client protocol. */
export const errorFrame = ({ code, message, text }: HoldfastError) => ({
  t: 'error' as const,
  code,
  message,
  ...(text && { text }),
})

/** The one error that services and the state machine raise; the edge maps it to frames, tRPC and HTTP. */
export class HoldfastError extends TextError {
  readonly code: ErrorCode
  /** After how many milliseconds the same call may succeed; null when waiting does not help or is not known. */
  readonly retryAfterMs: number | null
  constructor(
    code: ErrorCode,
    message: string | NodeText,
    options?: ErrorOptions & { retryAfterMs?: number },
  ) {
    super(message, options)
    this.name = 'HoldfastError'
    this.code = code
    this.retryAfterMs = options?.retryAfterMs ?? null
  }
}
