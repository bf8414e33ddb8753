import { type ErrorCode, errorStatus, HoldfastError, isTransient } from '../contract/errors.ts'
import type { NodeText } from '../contract/node-text.ts'

/** A refusal as the node sends it. */
export interface Refusal {
  code: ErrorCode
  message: string
  text?: NodeText | undefined
  /** The alarm or urgent message rings from the node's spool, but is not yet stored. */
  spooled?: true | undefined
}

export const errorOf = ({ code, message, text }: Refusal): HoldfastError =>
  new HoldfastError(code, text ?? message)

/** The connection has ended for good: by the application, or because the node said that trying again is of no use. */
export class ConnectionStoppedError extends HoldfastError {
  constructor(code: ErrorCode, message: string | NodeText, options?: ErrorOptions) {
    super(code, message, options)
    this.name = 'ConnectionStoppedError'
  }
}

/** The node lacks an entry below the head of a channel: its database is damaged. The client does not read past that entry. */
export class MissingEntryError extends Error {
  readonly channel: string
  readonly seq: number
  constructor({ channel, seq, head }: { channel: string; seq: number; head: number }) {
    super(`The node reports ${head} as the newest entry of ${channel} but does not send entry ${seq}.`)
    this.name = 'MissingEntryError'
    this.channel = channel
    this.seq = seq
  }
}

/** The node could not be reached, or went away; the client tries again by itself unless told otherwise. */
export class UnreachableError extends Error {
  /** Whether a request may have been carried out all the same; false: it surely never reached the node. */
  readonly mayHaveArrived: boolean
  constructor(message: string, options?: ErrorOptions & { mayHaveArrived?: boolean }) {
    super(message, options)
    this.name = 'UnreachableError'
    this.mayHaveArrived = options?.mayHaveArrived ?? true
  }
}

/** Whether the same call may succeed a little later: nodes are away, or as good as that, for the moment. */
export const passes = (error: unknown): boolean =>
  error instanceof UnreachableError || (error instanceof HoldfastError && isTransient(error.code))

/** Whether a call that failed with this may have changed something all the same. */
export function mayBeDone(error: unknown): boolean {
  if (error instanceof UnreachableError) return error.mayHaveArrived
  // A node in trouble may have passed the change on before.
  return error instanceof HoldfastError && errorStatus[error.code] >= 500 && error.retryAfterMs === null
}

export function isErrorCode(value: unknown): value is ErrorCode {
  return typeof value === 'string' && Object.hasOwn(errorStatus, value)
}

/** Refusals of a connection that another try cannot change. */
export function isFinal(code: ErrorCode): boolean {
  const final: readonly ErrorCode[] = [
    'bad-request',
    'unauthenticated',
    'wrong-credentials',
    'device-pending',
    'device-revoked',
    'device-required',
    'proof-invalid',
    'session-ended',
    'must-change-password',
    'factor-required',
    'forbidden',
  ]
  return final.includes(code)
}
