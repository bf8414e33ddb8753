import type { SessionRecord } from './directory.ts'

/** The session id of a device's alarm, which is authorized by any valid token of its program. */
export const deviceSession = ''

/** The newest token of a program that is good at `now`, in ms since 1970. */
export function newestToken(
  sessions: ReadonlyMap<string, SessionRecord>,
  program: string,
  now: number,
): SessionRecord | undefined {
  let newest: SessionRecord | undefined
  for (const session of sessions.values())
    if (
      session.personId === program &&
      session.expiresAt > now &&
      session.createdAt >= (newest?.createdAt ?? 0)
    )
      newest = session
  return newest
}
