/** What gives access to an account, or in its name, without its password. */
import type { Credential } from '@holdfast/api/contract/auth'
import { pagerPlatform } from '@holdfast/api/contract/pager-link'
import { rankRefusal } from '@holdfast/api/contract/permissions/accounts'
import { allowed } from '@holdfast/api/contract/policy'
import { wasShownOn } from './apply/session-locations.ts'
import type { RowReader } from './authors.ts'
import type { Directory, PersonRecord } from './directory.ts'
import { needsOwner, ownerOf, resourcesOf } from './ownership.ts'

const factorsSql = 'SELECT id, kind, name, createdAt FROM factor WHERE personId = ? ORDER BY createdAt, id'

const devicesSql = `SELECT id, iif(platform = ?, 'pager', 'device') AS kind, name, enrolledAt AS createdAt FROM device
  WHERE personId = ? AND status <> 'revoked' ORDER BY enrolledAt, id`

/** Only the audit log records who created a token. The `+` selects the index by action, which has far fewer rows. */
const tokensSql = `SELECT s.id, 'token' AS kind, p.name, s.createdAt FROM audit_event e
  JOIN session s ON s.id = e.event ->> '$.detail.token' JOIN person p ON p.id = s.personId
  WHERE e.action IN ('token.created', 'token.rotated') AND +e.actor = ? AND s.expiresAt > ?
  AND (instr(p.can, 'read') OR p.pushTo NOT NULL) ORDER BY e.seq`

const grantsSql = `SELECT id, 'grant' AS kind, action AS name, createdAt FROM "grant"
  WHERE createdBy = ? AND expiresAt > ? AND used < uses ORDER BY createdAt, id`

const invitationsSql = `SELECT id, 'invitation' AS kind, '' AS name, createdAt FROM invitation
  WHERE createdBy = @name AND expiresAt > @at AND usedAt IS NULL
  UNION ALL SELECT id, 'invitation', name, createdAt FROM edge WHERE createdBy = @name AND expiresAt > @at AND key IS NULL
  ORDER BY createdAt, id`

/** The staff whom the person has appointed since their password was last set. */
const staffSql = `SELECT p.id, 'staff' AS kind, p.name || ' (' || p.role || ')' AS name, max(e.at) AS createdAt
  FROM audit_event e JOIN person p ON p.id = e.target
  WHERE e.action IN ('person.added', 'person.role') AND +e.actor = @id AND p.id <> @id AND p.role <> 'member' AND p.status = 'active'
  AND e.seq > (SELECT coalesce(max(seq), 0) FROM audit_event WHERE action = 'person.password' AND +target = @id)
  GROUP BY p.id ORDER BY createdAt, p.id`

/** The person's delivery rules and outgoing connections. A program's way in is its token. */
const destinationsOf = (directory: Directory, person: PersonRecord): Credential[] =>
  resourcesOf(directory).flatMap((resource) => {
    const { id, kind, name, destination } = resource
    if (kind === 'program' || kind === 'webhook') return []
    if (ownerOf(directory, id)?.id !== person.id || needsOwner(directory, resource)) return []
    return { id, kind, name: [id !== kind && name, destination].filter(Boolean).join(': ') }
  })

/**
 * Leaves out the devices of the session that asks, and the tokens that can only post: those reveal nothing, and may carry alarms.
 * @param at the time by which expired ones are left out
 */
export function credentialsOf(
  { rows, directory, at }: { rows: RowReader; directory: Directory; at: number },
  person: PersonRecord,
  sessionId: string,
): Credential[] {
  const session = directory.sessions.get(sessionId)
  const devices = rows
    .all<Credential>(devicesSql, pagerPlatform, person.id)
    .filter(({ id }) => session === undefined || (session.deviceId !== id && !wasShownOn(session, id)))
  const maySuspend = ({ id }: Credential): boolean => {
    const account = directory.people.get(id)
    return allowed('people.suspend', person.role) && account !== undefined && !rankRefusal(person, account)
  }
  return [
    ...rows.all<Credential>(factorsSql, person.id),
    ...devices,
    ...(allowed('tokens.revoke', person.role) ? rows.all<Credential>(tokensSql, person.id, at) : []),
    ...rows.all<Credential>(invitationsSql, { name: person.name, at }),
    ...rows.all<Credential>(grantsSql, person.id, at),
    ...destinationsOf(directory, person),
    ...rows.all<Credential>(staffSql, { id: person.id }).filter(maySuspend),
  ]
}
