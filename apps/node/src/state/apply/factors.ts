/** Second factors as the state machine keeps them. What one of them proves counts once, whichever node is asked. */

import type { FactorKind } from '@holdfast/api/contract/factors'
import { needsApprovalToReset } from '@holdfast/api/contract/policy'
import type { Row } from '@holdfast/db'
import { type Applying, type Handler, type Handlers, refuse } from '../applying.ts'
import type { Actor } from '../commands.ts'
import type { Directory, PersonRecord } from '../directory.ts'
import { factorTime, lackingFactor } from '../factor-demand.ts'
import { refuseProviderAccount } from '../identities/local-password.ts'
import { tell } from '../notices.ts'
import { storeSetting } from '../store-setting.ts'
import { insertRecoveryCodes } from './auth.ts'
import { removeFactor } from './factor-removal.ts'
import { admitAccountChange, endSessions, personOf } from './people.ts'
import { demandSession } from './session-locations.ts'

/** Periods before and after the expected one whose codes are taken: a minute for typing and for clocks that drift. */
export const codeWindow = 2
/** Used periods that are remembered per app. */
const maxSpent = 64
/** Factors of one person. */
const maxFactors = 10

export interface FactorRow extends Row<'factor'> {
  kind: FactorKind
}
type NewFactor = Omit<FactorRow, 'personId' | 'spent' | 'createdAt' | 'usedAt'>

function ownFactor(applying: Applying, id: string, actor: Actor): FactorRow {
  const factor = applying.get<FactorRow>('SELECT * FROM factor WHERE id = ?', id)
  if (factor === undefined || factor.personId !== actor.id)
    return refuse('not-found', 'You have no such second factor.')
  return factor
}

/** Sessions opened without this kind of factor end: somebody may have opened them who knows the password alone. */
const add: Handler<NewFactor & { keepSession: string }> = (applying, p, actor) => {
  const person = personOf(applying, actor.id)
  demandSession(applying, p.keepSession)
  const known = applying.all<{ credentialId: string | null }>(
    'SELECT credentialId FROM factor WHERE personId = ?',
    person.id,
  )
  if (known.length >= maxFactors)
    refuse('too-many', `You can have at most ${maxFactors} second factors; remove one first.`)
  if (p.credentialId !== null && applying.get('SELECT id FROM factor WHERE credentialId = ?', p.credentialId))
    refuse('conflict', 'This passkey is already registered.')
  applying.run(
    'INSERT INTO factor (id, personId, kind, name, key, credentialId, relyingParty, counter, drift, createdAt) VALUES (?, ?, ?, ?, ?, ?, ?, ?, ?, ?)',
    p.id,
    person.id,
    p.kind,
    p.name,
    p.key,
    p.credentialId,
    p.relyingParty,
    p.counter,
    p.drift,
    applying.at,
  )
  const ended = person.factors.includes(p.kind) ? 0 : endSessions(applying, person.id, p.keepSession)
  applying.changed('person', person.id)
  applying.audit(actor, {
    action: 'factor.added',
    target: person.id,
    detail: { name: person.name, kind: p.kind, factor: p.name, sessionsEnded: ended },
  })
  tell(applying, person.id, 'factor-added', { name: p.name, remote: actor.remote })
}

/** Who shows a factor has not lost it, whatever the helpdesk was told. */
function dropResetRequest(applying: Applying, person: PersonRecord): void {
  if (person.factorResetBy === null) return
  applying.run('UPDATE person SET factorResetBy = NULL WHERE id = ?', person.id)
  applying.changed('person', person.id)
}

export interface UsePayload {
  id: string
  counter: number
  /** code: periods by which the app was ahead of the facility's time when it showed this. */
  ahead: number
  /** code: a clock was corrected. The offset is replaced, and the period may precede the last one used. */
  isResync?: boolean
}

const use: Handler<UsePayload> = (applying, p, actor) => {
  const factor = ownFactor(applying, p.id, actor)
  // A node that is behind may expect another clock of the app.
  const off = factor.kind === 'code' ? p.ahead - factor.drift : 0
  // Passkeys that are copied between a person's devices do not count.
  const isUncounted = factor.kind === 'passkey' && p.counter === 0 && factor.counter === 0
  const canResync = factor.kind === 'code'
  const isResync = canResync && p.isResync === true
  const spent: number[] = canResync ? [...JSON.parse(factor.spent), factor.counter].slice(-maxSpent) : []
  const isInSequence = (p.counter > factor.counter || isUncounted) && Math.abs(off) <= codeWindow
  if (spent.includes(p.counter) || !(isInSequence || isResync))
    refuse(
      'wrong-credentials',
      'This code or passkey response was already used; wait for the next code, or try again.',
    )
  applying.run(
    'UPDATE factor SET counter = ?, drift = ?, spent = ?, usedAt = ? WHERE id = ?',
    p.counter,
    // Follows a clock that moves away, and not a person who typed late once.
    isResync ? p.ahead : factor.drift + Math.trunc(off / codeWindow),
    JSON.stringify(spent),
    applying.at,
    p.id,
  )
  applying.changed('credential', factor.personId)
  dropResetRequest(applying, personOf(applying, actor.id))
  applying.audit(actor, {
    action: 'factor.used',
    target: actor.id,
    detail: { name: actor.name, kind: factor.kind, factor: factor.name },
  })
}

const remove: Handler<{ id: string }> = (applying, { id }, actor) => {
  const factor = ownFactor(applying, id, actor)
  const person = personOf(applying, actor.id)
  const lackedBefore = lackingFactor(applying.directory, person)
  removeFactor(applying, factor, actor)
  if (person.identities.length === 0 && !hasWayIn(applying, actor.id))
    refuse('conflict', 'You could not sign in without this passkey; set a password first.')
  if (lackedBefore === null && lackingFactor(applying.directory, personOf(applying, actor.id)) !== null)
    refuse('conflict', 'Facility policy requires this second factor; add another one first.')
}

/** Removes all factors of somebody who lost them. Of the helpdesk two have to ask for it, one after the other. */
const reset: Handler<{ id: string }> = (applying, { id }, actor) => {
  const person = admitAccountChange(applying, 'resetFactors', actor, id)
  const role = applying.directory.people.get(actor.id)?.role ?? 'member'
  const { factorResetBy: asked } = person
  if (asked === actor.id && needsApprovalToReset(role))
    refuse('conflict', 'You already requested this reset; someone else must approve it.')
  const isDone = asked !== null || !needsApprovalToReset(role)
  if (isDone) {
    applying.run('DELETE FROM factor WHERE personId = ?', id)
    endSessions(applying, id)
  }
  applying.run('UPDATE person SET factorResetBy = ? WHERE id = ?', isDone ? null : actor.id, id)
  applying.changed('person', id)
  applying.audit(actor, {
    action: isDone ? 'factor.reset' : 'factor.reset-asked',
    target: id,
    detail: { name: person.name, askedBy: applying.directory.people.get(asked ?? '')?.name ?? null },
  })
  tell(applying, id, 'factors-reset', { by: actor.name, isDone })
}

/** Whether a person has a password, or a passkey that stands alone. */
const hasWayIn = (applying: Applying, id: string): boolean =>
  applying.get(
    "SELECT 1 FROM person WHERE id = ? AND (passwordHash IS NOT NULL OR EXISTS (SELECT 1 FROM factor WHERE personId = person.id AND kind = 'passkey'))",
    id,
  ) !== undefined

/** From now on a passkey is the only way in, and a recovery code the way back when it is lost. */
const dropPassword: Handler<{ keepSession: string }> = (applying, { keepSession }, actor) => {
  const person = personOf(applying, actor.id)
  demandSession(applying, keepSession)
  refuseProviderAccount(person)
  if (codesLeft(applying, person.id) === 0)
    refuse(
      'conflict',
      'Create recovery codes first: without a password, you need them if you lose your passkey.',
    )
  applying.run(
    'UPDATE person SET passwordHash = NULL, mustChange = 0, updatedAt = ? WHERE id = ?',
    applying.at,
    person.id,
  )
  if (!hasWayIn(applying, person.id)) refuse('conflict', 'Add a passkey first.')
  endSessions(applying, person.id, keepSession)
  applying.changed('person', person.id)
  applying.audit(actor, {
    action: 'factor.password-dropped',
    target: person.id,
    detail: { name: person.name },
  })
}

const codesLeft = (applying: Applying, personId: string): number =>
  applying.get<{ n: number }>(
    'SELECT count(*) AS n FROM recovery_code WHERE personId = ? AND usedAt IS NULL',
    personId,
  )?.n ?? 0

/** All old codes are deleted, used or not: the old sheet is worthless. */
const renewRecoveryCodes: Handler<{ codeHashes: string[]; session?: string }> = (
  applying,
  { codeHashes, session },
  actor,
) => {
  const person = personOf(applying, actor.id)
  demandSession(applying, session)
  applying.run('DELETE FROM recovery_code WHERE personId = ?', person.id)
  insertRecoveryCodes(applying, person.id, codeHashes)
  applying.audit(actor, {
    action: 'auth.recovery-codes-renewed',
    target: person.id,
    detail: { name: person.name, codes: codeHashes.length },
  })
  tell(applying, person.id, 'recovery-codes', { remote: actor.remote })
}

/** A code of the recovery kit in the place of a factor that is lost. */
const useRecoveryCode: Handler<{ codeHash: string }> = (applying, { codeHash }, actor) => {
  const used = applying.run(
    'UPDATE recovery_code SET usedAt = ? WHERE hash = ? AND personId = ? AND usedAt IS NULL',
    applying.at,
    codeHash,
    actor.id,
  )
  if (used.changes === 0) refuse('wrong-credentials', 'This recovery code is wrong or was already used.')
  applying.changed('credential', actor.id)
  applying.audit(actor, {
    action: 'factor.recovery-code-used',
    target: actor.id,
    detail: { name: actor.name, codesLeft: codesLeft(applying, actor.id) },
  })
}

/** Whether what is noted of the person's time is so. */
export function isFactorTimeRight(directory: Directory, person: PersonRecord, at: number): boolean {
  const { factorAskedAt, factorOverdue } = factorTime(directory, person, at)
  return (
    (factorAskedAt === null) === (person.factorAskedAt === null) && factorOverdue === person.factorOverdue
  )
}

/** People in one command, so that a batch stays small. */
export const maxAsked = 500

/** Begins the time of those who lack what is asked of them, and says whose is over. */
const ask: Handler<{ people: string[] }> = (applying, { people }, actor) => {
  const asked: string[] = []
  for (const id of people.slice(0, maxAsked)) {
    const person = applying.directory.people.get(id)
    if (person === undefined || isFactorTimeRight(applying.directory, person, applying.at)) continue
    const { factorAskedAt, factorOverdue } = factorTime(applying.directory, person, applying.at)
    applying.run(
      'UPDATE person SET factorAskedAt = ?, factorOverdue = ? WHERE id = ?',
      factorAskedAt,
      factorOverdue ? 1 : 0,
      id,
    )
    applying.changed('person', id)
    if (factorAskedAt !== null && person.factorAskedAt === null) asked.push(person.name)
  }
  if (asked.length > 0)
    applying.audit(actor, { action: 'factor.asked', target: 'facility', detail: { people: asked } })
}

/** The first one stays: several nodes may offer one at the same time. */
const keepKey: Handler<{ sealed: string; before: string | null }> = (applying, { sealed, before }) => {
  if (applying.directory.settings.get('factors.key') === before) storeSetting(applying, 'factors.key', sealed)
}

export const factorHandlers = {
  'factor.add': { apply: add, by: 'person' },
  'factor.use': { apply: use, by: 'person' },
  'factor.remove': { apply: remove, by: 'person' },
  'factor.useRecoveryCode': { apply: useRecoveryCode, by: 'person' },
  'factor.dropPassword': { apply: dropPassword, by: 'person' },
  'factor.renewRecoveryCodes': { apply: renewRecoveryCodes, by: 'person' },
  'factor.ask': { apply: ask, by: 'node' },
  'factor.reset': { apply: reset, by: 'person' },
  'factor.keepKey': { apply: keepKey, by: 'node' },
} satisfies Handlers
