import type { SessionView } from '@holdfast/api/contract/auth'
import type { Directory, SessionRecord } from '../../../state/directory.ts'
import { isToken, sessionLife } from '../../../state/session-life.ts'

/** Where one person is signed in, the newest first; a program is nowhere. */
export function sessionViews(
  directory: Directory,
  personId: string,
  currentId: string | null,
): SessionView[] {
  return directory
    .sessionsOf(personId)
    .filter((session) => !isToken(directory, session))
    .sort((a, b) => b.createdAt - a.createdAt)
    .map((session) => sessionView(directory, session, currentId))
}

function sessionView(directory: Directory, session: SessionRecord, currentId: string | null): SessionView {
  const { id, personId, userAgent, remote, createdAt, shownOn, origin } = session
  // A browser's session is bound to no device; the newest that it was shown on is where it is.
  const deviceId =
    session.deviceId ??
    shownOn
      .trim()
      .split(' ')
      .findLast((each) => directory.devices.has(each)) ??
    null
  const deviceName = deviceId === null ? null : (directory.devices.get(deviceId)?.name ?? null)
  return {
    id,
    personId,
    personName: directory.people.get(personId)?.name ?? '',
    deviceId,
    deviceName,
    userAgent,
    remote,
    ...(origin !== null && { origin }),
    createdAt,
    expiresAt: sessionLife(directory, session).expiresAt,
    current: id === currentId,
  }
}
