/** Changes that an identity provider makes to accounts, in batches. */
import { HoldfastError } from '@holdfast/api/contract/errors'
import { type IdentityProvider, mappableRoles } from '@holdfast/api/contract/identities'
import { type Applying, type Handler, refuse } from '../applying.ts'
import { type Actor, systemActor } from '../commands.ts'
import type { PersonRecord } from '../directory.ts'
import type {
  AccountChange,
  AccountCreate,
  AccountSuspend,
  AccountUpdate,
  RefusedChange,
} from '../identities/account-change.ts'
import { identityOf, providerTitles } from '../identities/identity.ts'
import { closeCompleteAlarms } from './alarms.ts'
import { joinDefaultChannels } from './default-channels.ts'
import { dropGivenPowers } from './given-powers.ts'
import { changeMembers } from './members.ts'
import { endSessions, insertPerson, personOf } from './people.ts'

interface Batch {
  applying: Applying
  provider: IdentityProvider
  actor: Actor
}

/** Each change is checked before its first write, so that a refusal leaves nothing behind. */
export const provisionAccounts: Handler<{ provider: IdentityProvider; changes: AccountChange[] }> = (
  applying,
  { provider, changes },
  actor,
): RefusedChange[] => {
  const batch: Batch = { applying, provider, actor }
  const refused: RefusedChange[] = []
  const applied = changes.filter((change) => {
    try {
      if (change.kind === 'suspend') suspend(batch, change)
      else if (change.role !== undefined && !mappableRoles.includes(change.role))
        refuse('forbidden', 'An identity provider cannot grant the owner role.')
      else if (change.kind === 'create') create(batch, change)
      else update(batch, change)
      return true
    } catch (error) {
      if (!(error instanceof HoldfastError)) throw error
      refused.push({ personId: change.personId, why: error.message })
      return false
    }
  })
  changeGroups(batch, applied)
  if (applied.some((change) => change.kind === 'suspend' || change.role !== undefined))
    closeCompleteAlarms(applying, actor)
  return refused
}

export function requireUnlinkedSubject(
  { directory }: Applying,
  provider: IdentityProvider,
  subject: string,
): void {
  const holder = directory.personWithSubject(provider, subject)
  if (holder !== undefined) refuse('conflict', `This identity is already linked to ${holder.name}.`)
}

function create({ applying, provider, actor }: Batch, change: AccountCreate): void {
  const { personId: id, name, look, displayName, role } = change
  requireUnlinkedSubject(applying, provider, change.subject)
  if (applying.directory.people.has(id)) refuse('conflict', `The ID ${id} is taken.`)
  insertPerson(applying, {
    id,
    name,
    look,
    displayName,
    role,
    kind: 'person',
    passwordHash: null,
    mustChange: false,
  })
  applying.run(
    'INSERT INTO identity (personId, provider, subject, name, grantedRole, linkedAt) VALUES (?, ?, ?, ?, ?, ?)',
    id,
    provider,
    change.subject,
    change.loginName,
    role === 'member' ? null : role,
    applying.at,
  )
  applying.changed('person', id)
  const channels = joinDefaultChannels(applying, id)
  applying.audit(actor, {
    action: 'person.added',
    target: id,
    detail: { name, displayName, role, kind: 'person', provider, ...(channels.length > 0 && { channels }) },
  })
}

function linkedPerson({ applying, provider }: Batch, id: string) {
  const person = personOf(applying, id)
  const identity = identityOf(person, provider)
  if (identity === undefined || person.role === 'owner')
    return refuse('conflict', `${person.name} is not linked to ${providerTitles[provider]}.`)
  return { person, identity }
}

function update(batch: Batch, change: AccountUpdate): void {
  const { applying, provider, actor } = batch
  const { person, identity } = linkedPerson(batch, change.personId)
  const { id, name } = person
  if (identity.subject === null) requireUnlinkedSubject(applying, provider, change.subject)
  else if (identity.subject !== change.subject) refuse('conflict', `${name} is linked to another identity.`)
  const audit = (action: string, detail: object = {}) =>
    applying.audit(actor, { action, target: id, detail: { name, ...detail, provider } })
  const { loginName = identity.name, displayName = person.displayName, role = person.role } = change
  const isBack = change.reactivate === true && identity.suspendedBySync && person.status === 'suspended'
  const grantedRole = change.role === undefined ? identity.grantedRole : change.role
  applying.run(
    "UPDATE identity SET subject = ?, name = ?, grantedRole = nullif(?, 'member'), suspendedBySync = ? WHERE personId = ? AND provider = ?",
    change.subject,
    loginName,
    grantedRole,
    identity.suspendedBySync && !isBack ? 1 : 0,
    id,
    provider,
  )
  if (identity.subject === null) audit('identity.bound')
  if (loginName !== identity.name) audit('identity.renamed')
  if (displayName !== person.displayName)
    audit('person.updated', { before: person.displayName, after: displayName })
  if (role !== person.role) {
    dropGivenPowers(applying, person)
    audit('person.role', { before: person.role, after: role })
  }
  if (isBack) audit('person.resumed')
  // A new `updatedAt` also drops the password that edge nodes have cached, so group changes leave it alone.
  if (isBack || role !== person.role || displayName !== person.displayName)
    storePerson(applying, { ...person, displayName, role, status: isBack ? 'active' : person.status })
  applying.changed('person', id)
}

function suspend(batch: Batch, { personId: id, reason }: AccountSuspend): void {
  const { applying, provider, actor } = batch
  const { person } = linkedPerson(batch, id)
  if (person.status !== 'active') refuse('conflict', `${person.name} is already suspended.`)
  dropGivenPowers(applying, person)
  storePerson(applying, { ...person, status: 'suspended' })
  applying.run(
    'UPDATE identity SET suspendedBySync = 1, cachedHash = NULL WHERE personId = ? AND provider = ?',
    id,
    provider,
  )
  endSessions(applying, id)
  applying.changed('person', id)
  applying.audit(actor, {
    action: 'person.suspended',
    target: id,
    detail: { name: person.name, provider, reason },
  })
}

function storePerson(applying: Applying, { id, displayName, role, status }: PersonRecord): void {
  const sql = 'UPDATE person SET displayName = ?, role = ?, status = ?, updatedAt = ? WHERE id = ?'
  applying.run(sql, displayName, role, status, applying.at, id)
}

/** All groups change in one step, so that a move between two groups of a channel keeps the person's history there. */
function changeGroups({ applying, provider, actor }: Batch, changes: AccountChange[]): void {
  const edits = new Map<string, { name: string; added: string[]; removed: string[] }>()
  const note = (groupId: string, personId: string, list: 'added' | 'removed') => {
    const group = applying.directory.groups.get(groupId)
    if (group === undefined || group.members.has(personId) === (list === 'added')) return
    const edit = edits.get(groupId) ?? { name: group.name, added: [], removed: [] }
    edit[list].push(personId)
    edits.set(groupId, edit)
  }
  for (const change of changes) {
    if (change.kind !== 'suspend') for (const id of change.addGroups) note(id, change.personId, 'added')
    if (change.kind === 'update') for (const id of change.removeGroups) note(id, change.personId, 'removed')
  }
  const channels = applying
    .all<{ channelId: string }>(
      'SELECT DISTINCT channelId FROM channel_group WHERE groupId IN (SELECT value FROM json_each(?)) ORDER BY channelId',
      JSON.stringify([...edits.keys()]),
    )
    .map(({ channelId }) => channelId)
  const people = [...new Set([...edits.values()].flatMap(({ added, removed }) => [...added, ...removed]))]
  // The provider chose these members. An owner who only started the sync must not open a channel's history to them.
  changeMembers(applying, { channels, actor: systemActor, people }, () => {
    for (const [id, { name, added, removed }] of edits) {
      for (const member of added)
        applying.run(
          'INSERT INTO group_member (groupId, personId) VALUES (?, ?) ON CONFLICT DO NOTHING',
          id,
          member,
        )
      for (const member of removed)
        applying.run('DELETE FROM group_member WHERE groupId = ? AND personId = ?', id, member)
      applying.changed('group', id, [...added, ...removed])
      for (const [action, members] of [
        ['group.members-added', added],
        ['group.members-removed', removed],
      ] as const)
        if (members.length > 0)
          applying.audit(actor, { action, target: id, detail: { name, members, provider } })
    }
  })
}
