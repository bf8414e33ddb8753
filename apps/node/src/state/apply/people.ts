/** People and groups as the state machine changes them. */

import { createHash } from 'node:crypto'
import { msg } from '@holdfast/api/contract/node-text'
import {
  type AccountAction,
  type AccountFacts,
  accountRefusal,
  grantRefusal,
  programPasswordRefusal,
  rankRefusal,
  servicePasswordRefusal,
} from '@holdfast/api/contract/permissions/accounts'
import type { User } from '@holdfast/api/contract/permissions/facts'
import { demand } from '@holdfast/api/contract/permissions/refusal'
import { mayLeaveFirstPassword, type Role } from '@holdfast/api/contract/policy'
import { type Applying, type Handler, type Handlers, refuse } from '../applying.ts'
import { isBuiltIn } from '../built-in-programs.ts'
import type { Actor } from '../commands.ts'
import type { PersonRecord } from '../directory.ts'
import { refuseProviderAccount } from '../identities/local-password.ts'
import { tell } from '../notices.ts'
import { isPagerSession } from '../pager-session.ts'
import { dropProfile } from '../profiles.ts'
import { storeSource } from '../store-setting.ts'
import { closeCompleteAlarms } from './alarms.ts'
import { closeHistory, passwordChosen } from './closed-history.ts'
import { joinDefaultChannels } from './default-channels.ts'
import { dropConnectionRecords } from './device-connections.ts'
import { scrubNames } from './erased-names.ts'
import { eraseFilesOf } from './files.ts'
import { dropGivenPowers } from './given-powers.ts'
import { demandStaffScope } from './grant-scope.ts'
import { disownAfterReset } from './ownership.ts'
import { dropPreferences } from './preferences.ts'
import {
  demandSession,
  endSessionsOn,
  forgetBrowsers,
  removeSession,
  revokePagersOf,
} from './session-locations.ts'
import { dropUndelivered } from './undelivered.ts'

export interface PersonAddPayload {
  id: string
  name: string
  displayName: string
  role: Role
  kind: 'person' | 'service'
  passwordHash: string | null
  mustChange: boolean
  /** `lookHash` of the name, by the node that proposes. */
  look?: string
}

export const personOf = (applying: Applying, id: string): PersonRecord => {
  const person = applying.directory.people.get(id)
  if (person === undefined || person.status === 'erased')
    return refuse('not-found', msg`There is no such person.`)
  return person
}

/** The last owner stays: without one nobody could appoint another. */
function keepAnOwner(applying: Applying, person: PersonRecord): void {
  if (person.role !== 'owner') return
  for (const other of applying.directory.staff()) {
    if (other.id !== person.id && other.role === 'owner' && other.status === 'active') return
  }
  refuse('conflict', msg`${person.name} is the last active owner; give someone else the owner role first.`)
}

/** The system's own actor, such as the first setup, has an owner's rank. */
const userOf = ({ directory }: Applying, { id }: Actor): User =>
  directory.people.get(id) ?? { id, role: id === 'system' ? 'owner' : 'member' }

const accountFacts = ({ directory }: Applying, person: PersonRecord): AccountFacts => ({
  ...person,
  isProgram: person.can !== null,
  isBuiltIn: isBuiltIn(directory, person.id),
})

/** Checked here, because roles may have changed since the request. @throws HoldfastError */
export function admitAccountChange(
  applying: Applying,
  action: AccountAction,
  actor: Actor,
  id: string,
): PersonRecord {
  const person = personOf(applying, id)
  demand(accountRefusal(action, userOf(applying, actor), accountFacts(applying, person)))
  return person
}

export function demandRank(applying: Applying, actor: Actor, person: PersonRecord): void {
  demand(rankRefusal(userOf(applying, actor), person))
}

/** Refuses the name of a present or erased person. */
export function demandUnusedName(
  db: { get(sql: string, ...values: string[]): unknown },
  p: Pick<PersonAddPayload, 'name' | 'look'>,
): void {
  const hashes = [nameHash(p.name), p.look ?? '']
  const isFormer = db.get('SELECT 1 FROM former_name WHERE hash IN (?, ?)', ...hashes) !== undefined
  if (isFormer || db.get('SELECT 1 FROM person WHERE name = ?', p.name) !== undefined)
    refuse('name-taken', msg`The name ${p.name} is taken; names cannot be reused.`)
}

export function insertPerson(applying: Applying, p: PersonAddPayload): void {
  demandUnusedName(applying, p)
  const { no } = applying.get<{ no: number }>('SELECT coalesce(max(no), 0) + 1 AS no FROM person') ?? {
    no: 1,
  }
  applying.run(
    'INSERT INTO person (id, no, name, displayName, role, kind, passwordHash, mustChange, createdAt, updatedAt) VALUES (?, ?, ?, ?, ?, ?, ?, ?, ?, ?)',
    p.id,
    no,
    p.name,
    p.displayName,
    p.role,
    p.kind,
    p.passwordHash,
    p.mustChange ? 1 : 0,
    applying.at,
    applying.at,
  )
  applying.changed('person', p.id)
}

export const addPerson: Handler<PersonAddPayload> = (applying, p, actor) => {
  const by = applying.directory.people.get(actor.id)
  demand(grantRefusal(userOf(applying, actor), p.role))
  demandStaffScope(applying, actor, { kind: p.kind, roles: [p.role] })
  if (p.kind === 'service' && p.passwordHash !== null)
    demand(servicePasswordRefusal(userOf(applying, actor), p.name))
  const isKept = by !== undefined && mayLeaveFirstPassword(by.role) && actor.grant === undefined
  const mustChange = p.mustChange || (!isKept && p.kind === 'person' && p.passwordHash !== null)
  insertPerson(applying, { ...p, mustChange })
  const channels = joinDefaultChannels(applying, p.id)
  applying.audit(actor, {
    action: 'person.added',
    target: p.id,
    detail: {
      name: p.name,
      displayName: p.displayName,
      role: p.role,
      kind: p.kind,
      ...(channels.length > 0 && { channels }),
    },
  })
}

const updatePerson: Handler<{ id: string; displayName: string }> = (applying, p, actor) => {
  const person = admitAccountChange(applying, 'update', actor, p.id)
  applying.run(
    'UPDATE person SET displayName = ?, updatedAt = ? WHERE id = ?',
    p.displayName,
    applying.at,
    p.id,
  )
  applying.changed('person', p.id)
  applying.audit(actor, {
    action: 'person.updated',
    target: p.id,
    detail: { name: person.name, before: person.displayName, after: p.displayName },
  })
}

const setRole: Handler<{ id: string; role: Role }> = (applying, p, actor) => {
  const person = admitAccountChange(applying, 'setRole', actor, p.id)
  demandStaffScope(applying, actor, { kind: person.kind, roles: [person.role, p.role] })
  demand(grantRefusal(userOf(applying, actor), p.role))
  if (p.role === 'owner' && person.identities.length > 0)
    refuse(
      'conflict',
      msg`${person.name} signs in through an identity provider, but owners must be local accounts. Unlink the account and set a password first.`,
    )
  if (p.role !== 'owner') {
    keepAnOwner(applying, person)
    dropGivenPowers(applying, person)
    // Others keep theirs: who has no password has nothing else when the passkey is lost.
    if (person.role === 'owner') voidRecoveryCodes(applying, person)
  }
  applying.run('UPDATE person SET role = ?, updatedAt = ? WHERE id = ?', p.role, applying.at, p.id)
  applying.changed('person', p.id)
  applying.audit(actor, {
    action: 'person.role',
    target: p.id,
    detail: { name: person.name, before: person.role, after: p.role },
  })
  closeCompleteAlarms(applying, actor)
}

/** A way back into an account ends when somebody else decides about it. */
function voidRecoveryCodes(applying: Applying, { id }: PersonRecord): void {
  applying.run('DELETE FROM recovery_code WHERE personId = ?', id)
}

const suspend: Handler<{ id: string }> = (applying, { id }, actor) => {
  const person = admitAccountChange(applying, 'suspend', actor, id)
  keepAnOwner(applying, person)
  dropGivenPowers(applying, person)
  applying.run("UPDATE person SET status = 'suspended', updatedAt = ? WHERE id = ?", applying.at, id)
  // The tokens of a program are what a password is to a person: good again when the account is.
  if (person.can === null) endSessions(applying, id)
  applying.changed('person', id)
  applying.audit(actor, { action: 'person.suspended', target: id, detail: { name: person.name } })
  closeCompleteAlarms(applying, actor)
}

export const resumePerson: Handler<{ id: string }> = (applying, { id }, actor) => {
  const person = admitAccountChange(applying, 'resume', actor, id)
  applying.run(
    "UPDATE person SET status = 'active', failedLogins = 0, lockedUntil = 0, updatedAt = ? WHERE id = ?",
    applying.at,
    id,
  )
  applying.run('UPDATE identity SET suspendedBySync = 0 WHERE personId = ?', id)
  applying.changed('person', id)
  applying.audit(actor, { action: 'person.resumed', target: id, detail: { name: person.name } })
}

const unlock: Handler<{ id: string }> = (applying, { id }, actor) => {
  const person = admitAccountChange(applying, 'unlock', actor, id)
  applying.run('UPDATE person SET failedLogins = 0, lockedUntil = 0 WHERE id = ?', id)
  applying.changed('person', id)
  applying.audit(actor, { action: 'person.unlocked', target: id, detail: { name: person.name } })
}

/** What was said to the person who had a name must never seem to be said to another. */
const eraseAndKeepName: Handler<{ id: string; look?: string }> = (applying, p, actor) => {
  const person = personOf(applying, p.id)
  const { name, no } = person
  for (const hash of new Set([nameHash(name), p.look ?? nameHash(name)]))
    applying.run('INSERT OR IGNORE INTO former_name (hash) VALUES (?)', hash)
  erase(applying, p, actor)
  scrubNames(applying, [person], eraseFilesOf(applying, no))
}

const nameHash = (name: string): string => createHash('sha256').update(name).digest('hex')

/** Personal data goes; the row, its number and the messages stay, so that order and proof stay whole. */
const erase: Handler<{ id: string }> = (applying, { id }, actor) => {
  const person = admitAccountChange(applying, 'erase', actor, id)
  keepAnOwner(applying, person)
  endSessions(applying, id)
  dropConnectionRecords(applying, id)
  for (const device of applying.directory.devicesOf(id)) {
    endSessionsOn(applying, device.id)
    applying.run('DELETE FROM device WHERE id = ?', device.id)
    applying.changed('device', device.id)
  }
  const groups = applying.all<{ groupId: string }>('SELECT groupId FROM group_member WHERE personId = ?', id)
  const channels = [...applying.directory.channelsOf(person.no)]
  applying.run('DELETE FROM group_member WHERE personId = ?', id)
  applying.run(
    "DELETE FROM channel_member WHERE personId = ? AND channelId NOT IN (SELECT id FROM channel WHERE kind = 'direct')",
    id,
  )
  applying.run('DELETE FROM reads_from WHERE personId = ?', id)
  applying.run('DELETE FROM closed_past WHERE personId = ?', id)
  applying.run('DELETE FROM recovery_code WHERE personId = ?', id)
  dropGivenPowers(applying, person)
  dropUndelivered(applying, id)
  dropPreferences(applying, id)
  // Its rules and their version stay, as they do on a member of the previous release.
  if (person.can !== null) storeSource(applying, id, { snmpUser: null, channels: null, examples: undefined })
  for (const wording of applying.all<{ id: string }>(
    'DELETE FROM wording WHERE sourceId = ? RETURNING id',
    id,
  ))
    applying.changed('wording', `${id} ${wording.id}`)
  dropProfile(applying, id)
  applying.run('DELETE FROM identity WHERE personId = ?', id)
  applying.run('DELETE FROM factor WHERE personId = ?', id)
  applying.run('DELETE FROM browser WHERE personId = ?', id)
  applying.run('DELETE FROM notice WHERE personId = ?', id)
  applying.run(
    "UPDATE person SET name = ?, displayName = 'Erased person', role = 'member', status = 'erased', passwordHash = NULL, lastSeenAt = NULL, updatedAt = ? WHERE id = ?",
    `erased-${person.no}`,
    applying.at,
    id,
  )
  applying.changed('person', id)
  for (const { groupId } of groups) applying.changed('group', groupId, [id])
  for (const channel of channels) applying.changed('channel', channel.id, [id])
  applying.audit(actor, { action: 'person.erased', target: id, detail: {} })
}

/** Pagers keep working. */
export function endSessions(applying: Applying, personId: string, exceptId?: string): number {
  let ended = 0
  for (const session of applying.directory.sessionsOf(personId)) {
    if (session.id === exceptId || isPagerSession(session)) continue
    removeSession(applying, session.id)
    ended += 1
  }
  return ended
}

const endAllSessions: Handler<{ id: string }> = (applying, { id }, actor) => {
  const person = admitAccountChange(applying, 'endSessions', actor, id)
  const ended = endSessions(applying, id)
  revokePagersOf(applying, id, { actor, reason: 'all sessions were ended' })
  applying.audit(actor, {
    action: 'person.sessions-ended',
    target: id,
    detail: { name: person.name, sessions: ended },
  })
}

/** Whether the person has to choose another password: who sets one for somebody else must not know it for long. */
function setByAnother(applying: Applying, person: PersonRecord, actor: Actor): boolean {
  demandRank(applying, actor, person)
  if (person.kind === 'person') return true
  demand(servicePasswordRefusal(userOf(applying, actor), person.name))
  return false
}

const setPassword: Handler<{
  id: string
  passwordHash: string
  mustChange: boolean
  keepSession: string | null
}> = (applying, p, actor) => {
  const person = personOf(applying, p.id)
  demand(programPasswordRefusal(accountFacts(applying, person)))
  refuseProviderAccount(person)
  demandSession(applying, p.keepSession)
  const mustChange = actor.id === p.id ? p.mustChange : setByAnother(applying, person, actor)
  if (actor.id !== p.id) closeHistory(applying, person, actor)
  applying.run(
    'UPDATE person SET passwordHash = ?, mustChange = ?, failedLogins = 0, lockedUntil = 0, updatedAt = ? WHERE id = ?',
    p.passwordHash,
    mustChange ? 1 : 0,
    applying.at,
    p.id,
  )
  if (actor.id !== p.id) {
    voidRecoveryCodes(applying, person)
    dropGivenPowers(applying, person)
    disownAfterReset(applying, person)
    forgetBrowsers(applying, p.id)
    revokePagersOf(applying, p.id, { actor, reason: 'the password was reset' })
    tell(applying, p.id, 'password', { by: actor.name })
  }
  endSessions(applying, p.id, p.keepSession ?? undefined)
  if (actor.id === p.id) passwordChosen(applying, person, { sessionId: p.keepSession, actor })
  applying.changed('person', p.id)
  applying.audit(actor, {
    action: 'person.password',
    target: p.id,
    detail: { name: person.name, mustChange },
  })
}

export const personHandlers = {
  'person.add': { apply: addPerson, by: 'person' },
  'person.update': { apply: updatePerson, by: 'person' },
  'person.setRole': { apply: setRole, by: 'person' },
  'person.suspend': { apply: suspend, by: 'person' },
  'person.resume': { apply: resumePerson, by: 'person' },
  'person.unlock': { apply: unlock, by: 'person' },
  'person.eraseAndKeepName': { apply: eraseAndKeepName, by: 'person' },
  'person.endSessions': { apply: endAllSessions, by: 'person' },
  'person.setPassword': { apply: setPassword, by: 'person' },
} satisfies Handlers
