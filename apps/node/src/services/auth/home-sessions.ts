import type { Home } from '../../data/standing.ts'
import type { Directory } from '../../state/directory.ts'
import type { LineShares } from '../budgets/line-shares.ts'

/** What the question for a session takes on the line, or its refusal. */
const questionBytes = 200

/** Home, as the guard of an edge node asks it. */
export interface HomeSessions extends Pick<Home, 'proven'> {
  /** Whether the edge node opened this session during an outage. */
  isOffline(sessionId: string): boolean
  /**
   * Asks for the session of a token that this node does not know.
   * @returns whether home has answered
   * @throws HoldfastError `rate-limited`
   */
  find(tokenHash: string, remote: string): Promise<boolean>
}

/** Anybody can make up a token, so who shows an unknown one asks as a stranger. */
export function homeSessions(
  home: Home,
  { lineShares, directory }: { lineShares: LineShares; directory: Pick<Directory, 'sessionsByHash'> },
): HomeSessions {
  return {
    proven: (voice, deviceId) => home.proven(voice, deviceId),
    isOffline: (sessionId) => home.offline.has(sessionId),
    find: async (tokenHash, remote) => {
      if (!home.state.isLive) return false
      using question = await lineShares.ask(remote, { bytes: questionBytes })
      const known = () => directory.sessionsByHash.get(tokenHash)
      // A page makes many calls at once: an earlier one may have brought it.
      if (known() !== undefined) {
        question.forgive()
        return true
      }
      const isAnswered = await home.find(tokenHash)
      const session = known()
      if (session !== undefined) question.passTo(session.personId)
      return isAnswered
    },
  }
}
