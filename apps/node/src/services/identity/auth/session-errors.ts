import { HoldfastError } from '@holdfast/api/contract/errors'
import { type SessionCutoffs, SessionEndedError } from '@holdfast/api/contract/session-expiry'

export const addressRefused = (remote: string) =>
  new HoldfastError('forbidden', `This token is not allowed from ${remote}.`)

export const unknownToken = () =>
  new HoldfastError('session-ended', 'This token is invalid: it is revoked, expired or incomplete.')

export function unknownSession(restoredAt: number | null, cutoffs: SessionCutoffs): HoldfastError {
  const restored =
    restoredAt === null
      ? ''
      : ` A backup was restored on ${new Date(restoredAt).toISOString().slice(0, 10)}, which ended all earlier sessions.`
  return new SessionEndedError(`This session has ended; sign in again.${restored}`, cutoffs)
}

export const pausedToken = (): HoldfastError =>
  new HoldfastError(
    'session-ended',
    'This token is paused, because its owner no longer has the right to it. Ask an owner or security officer to take it over.',
  )
