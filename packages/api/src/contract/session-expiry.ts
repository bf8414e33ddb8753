/** Lets a browser tell an expired session from a revoked one, although the node keeps a record of neither. */
import { HoldfastError } from './errors.ts'

/** Every session that was created, or last used, before these times has expired. In ms since 1970. */
export interface SessionCutoffs {
  /** By `sessionDays`, or by a restore. */
  createdBefore: number
  /** By `sessionIdleDays`. */
  usedBefore: number
}

export class SessionEndedError extends HoldfastError {
  readonly cutoffs: SessionCutoffs

  constructor(message: string, cutoffs: SessionCutoffs) {
    super('session-ended', message)
    this.cutoffs = cutoffs
  }
}

/** A page cannot remove the session cookie, so it sets this one until the node has confirmed a sign-out. */
export const signedOutCookieName = '__Host-holdfast-signed-out'
