/**
 * Finds this browser's sessions at the facility's other addresses. Only a top-level page of an origin has its cookie and storage,
 * so the tab visits each origin at which the user has a session. That page signs out if the browser's session is among the
 * user's. Session IDs cannot be guessed, so no other site can sign a user out this way.
 */
import type { SessionView } from '@holdfast/api/contract/auth'
import { openPolicyFrame } from '../../lib/failover/policy-frame.ts'
import { paths } from '../../lib/paths.ts'
import { readJson, tabItems } from '../../lib/storage/items.ts'

export interface Visit {
  origin: string
  /** The user's sessions at that origin, in any browser. */
  sessions: string[]
}

type Session = Pick<SessionView, 'id' | 'origin' | 'current' | 'remote' | 'userAgent'>

const visitsKey = 'holdfast-sign-out-visits'
const probeTimeoutMs = 3_000

/** An update of the browser changes only the digits of its user agent. */
const computerOf = ({ remote, userAgent }: Session) => `${remote} ${userAgent.replace(/\d+/g, '')}`

interface Page {
  origin: string
  /** Sessions that are known to be this browser's. */
  linked: readonly string[]
  /** Selects the origins that the tab can visit. */
  visitable: (origins: string[]) => Promise<string[]>
}

/** @returns `ended`: the sessions at the remaining origins that are linked, or have the same IP address and kind of browser */
export async function planVisits(
  sessions: readonly Session[],
  { origin: ownOrigin, linked, visitable }: Page,
): Promise<{ visits: Visit[]; ended: string[] }> {
  const own = sessions.find(({ current }) => current)
  const others = sessions.flatMap(({ origin, ...session }) =>
    origin === undefined || origin === ownOrigin || session.current ? [] : [{ ...session, origin }],
  )
  if (own === undefined || others.length === 0) return { visits: [], ended: [] }
  const visited = await visitable([...new Set(others.map(({ origin }) => origin))])
  return {
    visits: visited.map((origin) => ({
      origin,
      sessions: others.filter((each) => each.origin === origin).map(({ id }) => id),
    })),
    ended: others
      .filter((each) => !visited.includes(each.origin))
      .filter((each) => linked.includes(each.id) || computerOf(each) === computerOf(own))
      .map(({ id }) => id),
  }
}

/** The origins whose page would load. A node that is down, or whose certificate is not trusted, would strand the tab. */
export async function respondingOrigins(origins: string[]): Promise<string[]> {
  // The page's own content security policy forbids these requests.
  const frame = await openPolicyFrame()
  const probe = async (origin: string) => {
    const signal = AbortSignal.timeout(probeTimeoutMs)
    await (frame.contentWindow as Window).fetch(origin + paths.health(), { mode: 'no-cors', signal })
  }
  const results = await Promise.allSettled(origins.map(probe))
  frame.remove()
  return origins.filter((_, index) => results[index]?.status === 'fulfilled')
}

export const saveVisits = (visits: readonly Visit[]): boolean =>
  tabItems.write(visitsKey, visits.length === 0 ? null : JSON.stringify(visits))

/** Opens the next origin, whose page comes back to this one, or the sign-in page after the last. */
export function visitNext(): void {
  const [next, ...later] = readJson<Visit[]>(tabItems, visitsKey) ?? []
  if (next === undefined || !saveVisits(later)) {
    window.location.replace(paths.login())
    return
  }
  // A navigation during the page's load would replace the entry to come back to.
  window.history.pushState(null, '')
  window.location.replace(next.origin + paths.signOut(next.sessions, true))
}
