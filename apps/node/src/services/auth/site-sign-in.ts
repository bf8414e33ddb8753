import type { Authority } from '../../data/authority.ts'
import type { EdgeLog } from '../../edge/edge-log.ts'
import { hashToken } from '../../trust/tokens.ts'

export interface SignedIn {
  personId: string
  password: string
  /** Absent: a browser has it in its cookie, and shows it at once. */
  token: string | undefined
}

/**
 * Home has accepted a password that came through this edge node. The site keeps what it needs while its line is cut: the
 * session, and a hash of its own of the password, of members only.
 */
export async function keepSignIn(
  { directory, passwords }: Pick<Authority, 'directory' | 'passwords'>,
  site: Pick<EdgeLog, 'find' | 'offline'>,
  { personId, password, token }: SignedIn,
): Promise<void> {
  // The line may be cut before the session is first used.
  if (token !== undefined) await site.find(hashToken(token))
  if (directory.people.get(personId)?.role !== 'member') return
  void passwords
    .hash(password, personId)
    .then((hash) => site.offline.cachePassword({ personId, hash }))
    .catch(ignore)
}

/** Then they sign in here when the line is back. */
function ignore(): void {}
