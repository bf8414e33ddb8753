import type { Row } from '@holdfast/db'
import { addressesOf } from '../../platform/networks.ts'
import { hashToken } from '../../trust/tokens.ts'
import { certainTime } from '../agreed-time.ts'
import { type Applying, type Handler, type Handlers, refuse } from '../applying.ts'
import { updateOutcome } from '../audit/update-outcome.ts'
import type { Actor } from '../commands.ts'
import { coreSupports } from '../feature-gates.ts'
import { tell } from '../notices.ts'
import { isPagerSession } from '../pager-session.ts'
import { sessionLife } from '../session-life.ts'
import type { Setting, SettingValue } from '../settings/table.ts'
import { askForPassword, passwordChosen } from './closed-history.ts'
import { removeFactor } from './factor-removal.ts'
import { dropGivenPowers } from './given-powers.ts'
import { disownAfterReset } from './ownership.ts'
import { endSessions, insertPerson, type PersonAddPayload, personOf } from './people.ts'
import {
  forgetBrowsers,
  noteShown,
  recovered,
  rememberPlace,
  removeSession,
  revokePagersOf,
} from './session-locations.ts'
import type { SessionPayload } from './session-payload.ts'

export const wrongPassword = 'Name or password is wrong.'
export const unknownPasskey = 'This passkey is no longer registered; sign in another way.'
export const codeNeeded = 'Also enter the code from your authenticator app.'

/** Sessions that one person may have; the oldest goes when another comes. */
const maxSessionsPerPerson = 100

function insertSession(applying: Applying, s: SessionPayload, provenAt: number | null = null): void {
  const mine = applying.directory
    .sessionsOf(s.personId)
    .filter((other) => !isPagerSession(other))
    .sort((a, b) => a.createdAt - b.createdAt)
  for (const old of mine.slice(0, Math.max(0, mine.length - maxSessionsPerPerson + 1)))
    removeSession(applying, old.id)
  applying.run(
    'INSERT INTO session (id, personId, tokenHash, deviceId, userAgent, remote, createdAt, expiresAt, provenAt) VALUES (?, ?, ?, ?, ?, ?, ?, ?, ?)',
    s.id,
    s.personId,
    s.tokenHash,
    s.deviceId,
    s.userAgent,
    s.remote,
    applying.at,
    s.expiresAt,
    provenAt,
  )
  rememberPlace(applying, s)
  applying.changed('session', s.id)
}

function checkedNow(applying: Applying, personId: string): string {
  const sql = 'SELECT passwordHash FROM person WHERE id = ?'
  return hashToken(applying.get<{ passwordHash: string | null }>(sql, personId)?.passwordHash ?? '')
}

const createSession: Handler<SessionPayload> = (applying, s, actor) => {
  const person = personOf(applying, s.personId)
  if (person.status !== 'active') refuse('forbidden', 'This account is suspended; ask an administrator.')
  if (s.deviceId !== null && applying.directory.devices.get(s.deviceId)?.status !== 'approved')
    refuse('device-revoked', 'This device is not approved.')
  // Checking takes a while, and the node that asked may be behind.
  if (s.checked !== undefined && s.checked !== checkedNow(applying, person.id))
    refuse('wrong-credentials', wrongPassword)
  // It would outlive the edge node, whose sessions may have been ended a moment ago.
  if (addressesOf(s.remote)[2] !== undefined && applying.directory.edgeOf(s.remote) === undefined)
    refuse('forbidden', 'This edge node was removed; sign in at another node.')
  // The node that asked may not have known yet that there is a factor.
  if (person.factors.length > 0 && s.factor === undefined) refuse('code-needed', codeNeeded)
  // The passkey was checked a moment ago, and may have been removed since.
  if ((s.factor === 'passkey' || s.factor === 'ticket') && !person.factors.includes('passkey'))
    refuse('wrong-credentials', unknownPasskey)
  const before = applying.directory.sessions.get(s.after ?? '')
  if (s.factor === 'session' && before?.personId !== person.id) refuse('code-needed', codeNeeded)
  // Anyone at an unlocked browser can reuse the provider's session, so that is no re-authentication.
  const provenAt = s.sso?.isFresh === false && s.factor === undefined ? 0 : null
  // It proves no more than the one before, or one could be opened by the other for ever.
  insertSession(applying, s, before ? (before.provenAt ?? before.createdAt) : provenAt)
  askForPassword(applying, person, s.deviceId ?? s.shownOn)
  applying.audit(actor, {
    action: 'auth.login',
    target: person.id,
    detail: {
      session: s.id,
      device: s.deviceId,
      userAgent: s.userAgent,
      ...(s.factor && { factor: s.factor }),
      ...(s.method && { method: s.method }),
      ...(s.sso && { method: 'oidc' }),
    },
  })
}

const endSession: Handler<{ id: string; reason: string }> = (applying, { id, reason }, actor) => {
  const session = applying.directory.sessions.get(id)
  if (session === undefined || isPagerSession(session))
    return refuse('not-found', 'This session has already ended.')
  removeSession(applying, id)
  applying.audit(actor, {
    action: 'auth.session-ended',
    target: session.personId,
    detail: { session: id, reason },
  })
}

/** The person has shown again who they are. */
const prove: Handler<{ id: string }> = (applying, { id }, actor) => {
  const session = applying.directory.sessions.get(id)
  if (session === undefined || session.personId !== actor.id)
    return refuse('session-ended', 'This session has ended; sign in again.')
  applying.run('UPDATE session SET provenAt = ? WHERE id = ?', applying.at, id)
  applying.changed('session', id)
  applying.audit(actor, { action: 'auth.proven', target: actor.id, detail: { session: id } })
}

/** A session that is bound to no device was shown on one. */
const showSession: Handler<{ id: string; device: string }> = (applying, { id, device }, actor) => {
  const person = personOf(applying, actor.id)
  if (
    applying.directory.sessions.get(id)?.personId !== actor.id ||
    applying.directory.devices.get(device)?.personId !== actor.id
  )
    refuse('not-found', 'You have no such session or device.')
  noteShown(applying, id, device)
  askForPassword(applying, person, device)
}

/** Sessions that were in use since they were known to be. */
const useSessions: Handler<{ ids: string[] }> = (applying, { ids }) => {
  for (const id of ids) {
    if (!applying.directory.sessions.has(id)) continue
    applying.run('UPDATE session SET usedAt = ? WHERE id = ?', applying.at, id)
    applying.changed('session', id)
  }
}

/** Sessions past their end; proposed by a timer, so not each is worth an event. */
const sweepSessions: Handler<{ ids: string[] }> = (applying, { ids }) => {
  const { directory } = applying
  const certain = certainTime(directory) ?? applying.at
  for (const id of ids) {
    const session = directory.sessions.get(id)
    if (session && sessionLife(directory, session).expiresAt <= certain) removeSession(applying, id)
  }
}

interface LoginFailedPayload {
  /** Empty for a name that nobody has: a password that was typed into the wrong field must not stay in the audit log. */
  name: string
  personId: string | null
  count: number
  /** How long the source of the attempt has to wait now. */
  waitMs?: number
}

const loginFailed: Handler<LoginFailedPayload> = (applying, p, actor) => {
  const person = p.personId === null ? undefined : applying.directory.people.get(p.personId)
  // Each node counts attempts and enforces the wait itself; the log only records it.
  const lockedUntil = p.waitMs ? applying.at + p.waitMs : 0
  applying.audit(actor, {
    action: lockedUntil > 0 ? 'auth.locked-out' : 'auth.login-failed',
    target: person?.id ?? p.name,
    outcome: 'refused',
    detail: { name: p.name, known: person !== undefined, count: p.count, lockedUntil: lockedUntil || null },
  })
  return lockedUntil
}

/** A passkey signs in without the password. Its owner would not need a recovery code, so it is lost or somebody else's. */
function removePasskeys(applying: Applying, actor: Actor): void {
  if (!coreSupports(applying.directory, 'passwordChange')) return
  const sql = "SELECT id, kind, name FROM factor WHERE personId = ? AND kind = 'passkey' ORDER BY id"
  for (const passkey of applying.all<Row<'factor', 'id' | 'kind' | 'name'>>(sql, actor.id))
    removeFactor(applying, passkey, actor)
}

const recover: Handler<{
  personId: string
  codeHash: string
  passwordHash: string
  session: SessionPayload
}> = (applying, p, actor) => {
  const person = personOf(applying, p.personId)
  if (person.status !== 'active') refuse('forbidden', 'This account is suspended; ask an administrator.')
  const used = applying.run(
    'UPDATE recovery_code SET usedAt = ? WHERE hash = ? AND personId = ? AND usedAt IS NULL',
    applying.at,
    p.codeHash,
    p.personId,
  )
  if (used.changes === 0)
    refuse('wrong-credentials', 'Name or recovery code is wrong, or the code was used before.')
  applying.run(
    'UPDATE person SET passwordHash = ?, mustChange = 0, failedLogins = 0, lockedUntil = 0, updatedAt = ? WHERE id = ?',
    p.passwordHash,
    applying.at,
    p.personId,
  )
  endSessions(applying, p.personId)
  revokePagersOf(applying, p.personId, { actor, reason: 'a recovery code was used' })
  dropGivenPowers(applying, person)
  disownAfterReset(applying, person)
  removePasskeys(applying, { ...actor, id: person.id, name: person.name })
  passwordChosen(applying, person, { sessionId: null, actor })
  forgetBrowsers(applying, p.personId)
  applying.changed('person', p.personId)
  insertSession(applying, p.session)
  noteShown(applying, p.session.id, recovered)
  const left =
    applying.get<{ n: number }>(
      'SELECT count(*) AS n FROM recovery_code WHERE personId = ? AND usedAt IS NULL',
      p.personId,
    )?.n ?? 0
  applying.audit(actor, {
    action: 'auth.recovered',
    target: p.personId,
    detail: { name: person.name, codesLeft: left },
  })
  tell(applying, p.personId, 'recovery', { remote: actor.remote, codesLeft: left })
}

export function insertRecoveryCodes(applying: Applying, personId: string, hashes: readonly string[]): void {
  applying.changed('credential', personId)
  for (const hash of hashes)
    applying.run(
      'INSERT INTO recovery_code (hash, personId, createdAt) VALUES (?, ?, ?)',
      hash,
      personId,
      applying.at,
    )
}

/** All old codes are deleted, used or not: the old sheet is worthless. */
const renewRecoveryCodes: Handler<{ personId: string; codeHashes: string[] }> = (applying, p, actor) => {
  const person = personOf(applying, p.personId)
  if (person.status !== 'active' || person.role !== 'owner')
    refuse('forbidden', 'Only owners have recovery codes.')
  applying.run('DELETE FROM recovery_code WHERE personId = ?', person.id)
  insertRecoveryCodes(applying, person.id, p.codeHashes)
  applying.audit(actor, {
    action: 'auth.recovery-codes-renewed',
    target: person.id,
    detail: { name: person.name, codes: p.codeHashes.length },
  })
  tell(applying, person.id, 'recovery-codes', { remote: actor.remote })
}

export interface FacilityPayload {
  facility: string
  node: { id: string; name: string; fingerprint: string; certificate: string }
  caFingerprint: string
  owner: PersonAddPayload
  recoveryCodeHashes: string[]
  settings: { policy?: Setting<'policy'> } & {
    [Key in 'domain' | 'backup' | 'backup-signing']?: SettingValue<Key>
  }
}

const createFacility: Handler<FacilityPayload> = (applying, p, actor) => {
  if (applying.directory.people.size > 0) refuse('already-set-up', 'This node is already set up.')
  for (const [key, value] of Object.entries({ ...p.settings, facility: p.facility })) {
    applying.run(
      'INSERT INTO setting (key, value, updatedAt) VALUES (?, ?, ?)',
      key,
      JSON.stringify(value),
      applying.at,
    )
    applying.changed('setting', key)
  }
  applying.run(
    'INSERT INTO node (id, name, fingerprint, certificate, addedAt) VALUES (?, ?, ?, ?, ?)',
    p.node.id,
    p.node.name,
    p.node.fingerprint,
    p.node.certificate,
    applying.at,
  )
  applying.changed('node', p.node.id)
  insertPerson(applying, p.owner)
  insertRecoveryCodes(applying, p.owner.id, p.recoveryCodeHashes)
  applying.audit(actor, {
    action: 'facility.created',
    target: p.node.id,
    detail: { facility: p.facility, node: p.node.name, caFingerprint: p.caFingerprint, owner: p.owner.name },
  })
}

/** Security events that change nothing else, such as refused access; bounded by their proposer. */
const securityEvent: Handler<{ action: string; target: string; detail: Record<string, unknown> }> = (
  applying,
  p,
  actor,
) => {
  applying.audit(actor, { action: p.action, target: p.target, outcome: 'refused', detail: p.detail })
}

/** Reading that is itself worth an event. */
const auditUsed: Handler<{ action: string; detail: Record<string, unknown> }> = (applying, p, actor) => {
  applying.audit(actor, {
    action: p.action,
    target: 'audit',
    detail: p.detail,
    ...updateOutcome(p.action),
  })
}

export const authHandlers = {
  'audit.used': { apply: auditUsed, by: 'node' },
  'session.create': { apply: createSession, by: 'person' },
  'session.end': { apply: endSession, by: 'person' },
  'session.prove': { apply: prove, by: 'person' },
  'session.shown': { apply: showSession, by: 'person' },
  'session.used': { apply: useSessions, by: 'node' },
  'session.sweep': { apply: sweepSessions, by: 'node' },
  'login.failed': { apply: loginFailed, by: 'stranger' },
  'auth.recover': { apply: recover, by: 'person' },
  // An owner without any is given one on the node's machine: holdfast recovery-codes owner.
  'auth.renewRecoveryCodes': { apply: renewRecoveryCodes, by: 'node' },
  'facility.create': { apply: createFacility, by: 'node' },
  'security.event': { apply: securityEvent, by: 'stranger' },
} satisfies Handlers
