import type { Home } from '../../data/standing.ts'
import type { Directory } from '../../state/directory.ts'
import type { LineStrangers } from '../budgets/line-strangers.ts'

/** What the question for a session takes on the line, or its refusal. */
const questionBytes = 200

/** Home, as the guard of an edge node asks it. */
export interface HomeSessions extends Pick<Home, 'proven'> {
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
  { strangers, directory }: { strangers: LineStrangers; directory: Pick<Directory, 'sessionsByHash'> },
): HomeSessions {
  return {
    proven: (voice, deviceId) => home.proven(voice, deviceId),
    find: async (tokenHash, remote) => {
      if (!home.state.isLive) return false
      using question = await strangers.ask(remote, { bytes: questionBytes })
      const isKnown = () => directory.sessionsByHash.has(tokenHash)
      // A page makes many calls at once: an earlier one may have brought it.
      const isAnswered = isKnown() || (await home.find(tokenHash))
      if (isKnown()) question.forgive()
      return isAnswered
    },
  }
}
