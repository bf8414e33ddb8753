import { pagerPlatform } from '@holdfast/api/contract/pager-link'
import type { Authority } from '../../../../data/authority.ts'
import type { NodeCalls } from '../../../../data/calls/node-calls.ts'
import type { EdgeLog } from '../../../../edge/edge-log.ts'
import { facilitySettings } from '../../../../state/facility-settings.ts'
import { maxOfflineUsers } from '../../../../state/settings/table.ts'
import { hashToken } from '../../../../trust/tokens.ts'
import { digestOf, type Report, reportCall } from './report.ts'

export interface SignedIn {
  personId: string
  /** As it was typed. */
  name: string
  password: string
  /** Absent: a browser has it in its cookie, and presents it at once. */
  token: string | undefined
  /** Absent for a local account. */
  loginNames?: string[] | undefined
}

const usersSql = `SELECT no, passwordHash NOT NULL, coalesce(approved, 0), factorOverdue FROM person
  LEFT JOIN (SELECT personId, sum(status = 'approved') AS approved FROM device WHERE platform <> '${pagerPlatform}' GROUP BY 1) ON personId = id
  WHERE kind = 'person' AND status = 'active' AND (passwordHash NOT NULL OR approved NOT NULL OR id IN (SELECT personId FROM session))
  ORDER BY no LIMIT ${maxOfflineUsers}`

/**
 * Prepares an edge node's users for an outage, and reports their state to the core.
 * @returns the function to call when the core has accepted a password that came through this node
 */
export function edgeSignIns(
  { directory, passwords, db }: Pick<Authority, 'directory' | 'passwords' | 'db'>,
  log: Pick<EdgeLog, 'find' | 'offline' | 'readIndex'>,
  nodeCalls: NodeCalls,
): (signedIn: SignedIn) => Promise<void> {
  const caching = new Set<Promise<unknown>>()
  const leaseHours = () => facilitySettings(directory).offlineSignInHours

  nodeCalls.handle(reportCall, async ({ known }) => {
    // The request may overtake the change that prompted it.
    await Promise.all([log.readIndex(), ...caching])
    const report: Report = {
      leaseHours: leaseHours(),
      users: db.prepare(usersSql).raw().all() as Report['users'],
    }
    return digestOf(report) === known ? null : report
  })

  return async ({ personId, name, password, token, loginNames = [name] }) => {
    // The link may fail before the session is first used.
    if (token !== undefined) await log.find(hashToken(token), null)
    if (leaseHours() === 0) return
    const cache = async () => {
      // A directory sign-in can create or change the account, and a change that arrived later would drop the cached password.
      if (token === undefined) await log.readIndex().catch(() => {})
      const hash = await passwords.hash(password, personId)
      const aliases = loginNames.filter((each) => directory.personNamed(each)?.id !== personId)
      await log.offline.cachePassword({ personId, hash, ...(aliases.length > 0 && { loginNames: aliases }) })
    }
    const cached = cache()
      // The report then shows that the password is missing.
      .catch(() => {})
      .finally(() => caching.delete(cached))
    caching.add(cached)
  }
}
