import type { Directory, SessionRecord } from './directory.ts'
import { byPerson } from './directory-indexes.ts'

/** The session id of a device's alarm, which is authorized by any valid token of its program. */
export const deviceSession = ''

/** The newest token of a program that is good at `now`, in ms since 1970. */
export function newestToken(
  sessions: Directory['sessions'],
  program: string,
  now: number,
): SessionRecord | undefined {
  let newest: SessionRecord | undefined
  for (const session of sessions.where(byPerson, program))
    if (session.expiresAt > now && session.createdAt >= (newest?.createdAt ?? 0)) newest = session
  return newest
}

/** Each program's last issued token, valid or expired, by the program's ID. A program whose tokens were revoked has none. */
export function lastIssuedTokens({
  sessions,
  people,
}: Pick<Directory, 'sessions' | 'people'>): Map<string, SessionRecord> {
  const tokens = new Map<string, SessionRecord>()
  for (const session of sessions.values())
    if (
      people.get(session.personId)?.can &&
      session.createdAt >= (tokens.get(session.personId)?.createdAt ?? 0)
    )
      tokens.set(session.personId, session)
  return tokens
}
