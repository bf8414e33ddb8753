/** Where sessions were opened and shown: what a person has signed in from, and what ends with a lost device. */

import { type Applying, refuse } from '../applying.ts'
import type { Actor } from '../commands.ts'
import type { DeviceRecord, SessionRecord } from '../directory.ts'
import { byBrowser, byDevice } from '../directory-indexes.ts'
import { tell } from '../notices.ts'
import { isPagerSession } from '../pager-session.ts'
import type { SessionPayload } from './session-payload.ts'

/** Browsers remembered for one person; the one that was quiet longest is forgotten. */
const maxBrowsersPerPerson = 50
/** Devices of one session. With more it ends: one that it forgot could be revoked in vain. */
const maxShown = 100

/** Stands among the devices of a session that a recovery code opened. */
export const recovered = 'recovered'

export function removeSession(applying: Applying, id: string): void {
  applying.run('DELETE FROM session WHERE id = ?', id)
  applying.changed('session', id)
}

/** What was on its way to the log must not undo what has ended its session meanwhile, such as a new password. */
export function demandSession({ directory }: Applying, id: string | null | undefined): void {
  if (id != null && !directory.sessions.has(id))
    refuse('session-ended', 'This session has ended; sign in again.')
}

/**
 * Remembers where a session is opened, and tells its person of a new place. Signing in again in the same browser replaces
 * the session that it had.
 */
export function rememberPlace(applying: Applying, s: SessionPayload): void {
  const { id, personId, browser = null, shownOn } = s
  const isExpected = isKnownPlace(applying, s) || isFirst(applying, s)
  if (browser !== null) {
    for (const old of applying.directory.sessions.where(byBrowser, browser))
      if (old.id !== id) removeSession(applying, old.id)
    rememberBrowser(applying, personId, browser)
  }
  const shown = shownOn === undefined ? '' : `${shownOn} `
  applying.run('UPDATE session SET browser = ?, shownOn = ? WHERE id = ?', browser, shown, id)
  if (s.origin !== undefined) applying.run('UPDATE session SET origin = ? WHERE id = ?', s.origin, id)
  if (isExpected) return
  tell(applying, personId, 'sign-in', { userAgent: s.userAgent, remote: s.remote })
}

function rememberBrowser(applying: Applying, personId: string, hash: string): void {
  applying.run(
    'INSERT INTO browser (personId, hash, at) VALUES (?, ?, ?) ON CONFLICT DO UPDATE SET at = excluded.at',
    personId,
    hash,
    applying.at,
  )
  applying.run(
    'DELETE FROM browser WHERE personId = ? AND hash NOT IN (SELECT hash FROM browser WHERE personId = ? ORDER BY at DESC, hash LIMIT ?)',
    personId,
    personId,
    maxBrowsersPerPerson,
  )
}

/** After the secret was replaced, every place is a new one. */
export function forgetBrowsers(applying: Applying, personId: string): void {
  applying.run('DELETE FROM browser WHERE personId = ?', personId)
}

/** A device was told of when it was enrolled; a program is known by its name and address. */
function isKnownPlace(applying: Applying, s: SessionPayload): boolean {
  if (s.deviceId !== null || s.shownOn !== undefined) return true
  if (s.browser !== undefined)
    return (
      applying.get('SELECT 1 FROM browser WHERE personId = ? AND hash = ?', s.personId, s.browser) !==
      undefined
    )
  return sessionsOf(applying, s).some((old) => old.userAgent === s.userAgent && old.remote === s.remote)
}

function isFirst(applying: Applying, s: SessionPayload): boolean {
  return (
    sessionsOf(applying, s).length === 0 &&
    applying.get('SELECT 1 FROM browser WHERE personId = ?', s.personId) === undefined
  )
}

const sessionsOf = ({ directory }: Applying, { id, personId }: SessionPayload): SessionRecord[] =>
  directory.sessionsOf(personId).filter((old) => old.id !== id && !isPagerSession(old))

/** Notes that a session was shown on a device, or that the device was enrolled in it. */
export function noteShown(applying: Applying, sessionId: string, deviceId: string): void {
  const session = applying.directory.sessions.get(sessionId)
  if (session === undefined || wasShownOn(session, deviceId)) return
  // Gateways come and go for years, and the token of a program outlives them. One that is remembered may yet be said to be lost.
  const isEdge = (id: string) => id.startsWith('e_')
  const isKnown = (id: string) =>
    applying.directory.edges.has(id) ||
    applying.get('SELECT 1 FROM former_edge WHERE id = ?', id) !== undefined
  const shown = [...session.shownOn.trim().split(' '), deviceId].filter((id) =>
    isEdge(id) ? isKnown(id) : id !== '',
  )
  if (shown.filter((id) => !isEdge(id)).length > maxShown) {
    removeSession(applying, sessionId)
    return
  }
  applying.run('UPDATE session SET shownOn = ? WHERE id = ?', `${shown.join(' ')} `, sessionId)
  applying.changed('session', sessionId)
}

export const wasShownOn = ({ shownOn }: Pick<SessionRecord, 'shownOn'>, deviceId: string): boolean =>
  shownOn.includes(`${deviceId} `)

/** Ends every session that was opened or shown on a device. */
export function endSessionsOn(applying: Applying, deviceId: string): void {
  for (const session of applying.directory.sessions.where(byDevice, deviceId))
    removeSession(applying, session.id)
}

/** Revokes the pagers among these sessions. A pager's session never ends alone, so the registry shows why it stopped ringing. */
export function revokePagers(
  applying: Applying,
  sessions: readonly SessionRecord[],
  cause: { actor: Actor; reason: string },
): void {
  for (const { deviceId } of sessions.filter(isPagerSession)) {
    const device = applying.directory.devices.get(deviceId ?? '')
    if (device !== undefined) revokeDevice(applying, device, cause)
  }
}

/** For an account that may have been taken over: a pager would keep receiving its messages without the password. */
export function revokePagersOf(
  applying: Applying,
  personId: string,
  cause: { actor: Actor; reason: string },
): void {
  revokePagers(applying, applying.directory.sessionsOf(personId), cause)
}

export function revokeDevice(
  applying: Applying,
  device: DeviceRecord,
  { actor, reason }: { actor: Actor; reason: string },
): void {
  applying.run(
    "UPDATE device SET status = 'revoked', decidedAt = ?, decidedBy = ? WHERE id = ?",
    applying.at,
    actor.name,
    device.id,
  )
  endSessionsOn(applying, device.id)
  applying.changed('device', device.id)
  applying.audit(actor, {
    action: 'device.revoked',
    target: device.id,
    detail: { name: device.name, person: device.personId, reason },
  })
}
