import type { SessionCutoffs } from '@holdfast/api/contract/session-expiry'
import type { FacilitySettings } from '@holdfast/api/contract/settings'
import type { Directory, SessionRecord } from './directory.ts'
import { facilitySettings } from './facility-settings.ts'
import { isPagerSession } from './pager-session.ts'

const dayMs = 86_400_000

/** The last moment that a date can name: a token that has no end. */
export const endless = 8.64e15

/** Whether it is a program's or a pager's credential. Such a session is no sign-in: it has no idle timeout and survives a restore. */
export const isToken = ({ people }: Pick<Directory, 'people'>, session: SessionRecord): boolean =>
  (people.get(session.personId)?.can ?? null) !== null || isPagerSession(session)

export function sessionCutoffs(directory: Directory, now: number, restoredAt: number | null): SessionCutoffs {
  const { sessionDays, sessionIdleDays } = facilitySettings(directory)
  // A restore under a clock that was ahead must not make every revocation look like an expiry.
  const restored = restoredAt !== null && restoredAt <= now ? restoredAt : 0
  return {
    createdBefore: Math.max(restored, now - sessionDays * dayMs),
    usedBefore: now - sessionIdleDays * dayMs,
  }
}

/** From when until when a session is good, ms since 1970. A token may rest for years: an alarm is rare. */
export function sessionLife(
  directory: Directory,
  session: SessionRecord,
  { mayIdle = true } = {},
): { createdAt: number; expiresAt: number } {
  if (isToken(directory, session)) return session
  const settings = facilitySettings(directory)
  if (mayIdle) return lifeOf(session, settings)
  return lifeOf(session, { sessionDays: settings.sessionDays, sessionIdleDays: Number.POSITIVE_INFINITY })
}

/** From this time a session's end is announced: 1 day before it, or after half of a shorter lifetime or idle limit. */
export function sessionWarningAt(directory: Directory, session: SessionRecord): number {
  const lives = [sessionLife(directory, session), sessionLife(directory, session, { mayIdle: false })]
  return Math.min(
    ...lives.map(({ createdAt, expiresAt }) => expiresAt - Math.min(dayMs, (expiresAt - createdAt) / 2)),
  )
}

/**
 * `sessionLife` for somebody who has signed in, by how long a session may live and how long it may be unused. One that is bound to
 * a device may rest: its token alone is worth nothing.
 */
export function lifeOf(
  { createdAt, expiresAt: givenUntil, usedAt, deviceId }: SessionRecord,
  { sessionDays, sessionIdleDays }: Pick<FacilitySettings, 'sessionDays' | 'sessionIdleDays'>,
): { createdAt: number; expiresAt: number } {
  const expiresAt = Math.min(givenUntil, createdAt + sessionDays * dayMs)
  const since = Math.max(createdAt, usedAt)
  const idleUntil = since + sessionIdleDays * dayMs
  return deviceId !== null || expiresAt <= idleUntil
    ? { createdAt, expiresAt }
    : { createdAt: since, expiresAt: idleUntil }
}
