/** The actions that the signed-in person is offered on an account. */

import type { IdentityProvider } from '@holdfast/api/contract/identities'
import type { PersonView } from '@holdfast/api/contract/people'
import {
  type AccountAction,
  accountRefusal,
  linkableRefusal,
  rankRefusal,
} from '@holdfast/api/contract/permissions/accounts'
import type { Refusal } from '@holdfast/api/contract/permissions/refusal'
import { type Action, allowed, mayGrant, type Role, roles } from '@holdfast/api/contract/policy'
import { t } from '@lingui/core/macro'

export type PersonAction = AccountAction | 'invite' | 'link' | 'unlink'

interface Actor {
  personId: string
  role: Role
}

type Subject = Pick<
  PersonView,
  | 'id'
  | 'name'
  | 'role'
  | 'status'
  | 'lockedUntil'
  | 'factors'
  | 'isProgram'
  | 'isBuiltIn'
  | 'kind'
  | 'providers'
>

/** Whether the action has an effect on this account. Staff cannot lock themselves out by a slip in this menu. */
const isUseful: Record<
  PersonAction,
  (person: Subject, isSelf: boolean, linkable: readonly IdentityProvider[]) => boolean
> = {
  update: () => true,
  setRole: (_person, isSelf) => !isSelf,
  setPassword: ({ providers }) => providers.length === 0,
  invite: ({ kind, status }) => kind === 'person' && status === 'active',
  link: ({ providers }, _isSelf, linkable) => linkable.some((each) => !providers.includes(each)),
  unlink: ({ providers }) => providers.length > 0,
  resetFactors: () => true,
  endSessions: ({ isProgram }) => !isProgram,
  unlock: (person) => person.lockedUntil !== null,
  suspend: (_person, isSelf) => !isSelf,
  resume: () => true,
  erase: (_person, isSelf) => !isSelf,
}

function refusalOf(action: PersonAction, { personId, role }: Actor, person: Subject): Refusal | null {
  const user = { id: personId, role }
  if (action === 'link') return linkableRefusal(person)
  return action === 'invite' || action === 'unlink'
    ? rankRefusal(user, person)
    : accountRefusal(action, user, person)
}

function ruleOf(action: PersonAction): Action {
  if (action === 'link' || action === 'unlink') return `identities.${action}`
  return action === 'invite' ? 'people.add' : `people.${action}`
}

/** The actions to offer, in the order of a menu. @param linkable the configured identity providers */
export function personActions(
  actor: Actor,
  person: Subject,
  linkable: readonly IdentityProvider[] = [],
): PersonAction[] {
  if (person.status === 'erased') return []
  const isSelf = actor.personId === person.id
  return (Object.keys(isUseful) as PersonAction[]).filter(
    (action) =>
      allowed(ruleOf(action), actor.role) &&
      refusalOf(action, actor, person) === null &&
      isUseful[action](person, isSelf, linkable),
  )
}

export type BulkPersonAction = Extract<PersonAction, 'suspend' | 'resume' | 'unlock' | 'endSessions'>

const ineligibleReasons: Record<BulkPersonAction, string> = {
  suspend: t`The account is already suspended.`,
  resume: t`The account is not suspended.`,
  unlock: t`The account is not locked out.`,
  endSessions: t`Programs have tokens instead of sessions.`,
}

/** The reason why a bulk action skips a person, or null. It skips the actor, whose sign-out would end the run. */
export function skipReason(actor: Actor, person: Subject, action: BulkPersonAction): string | null {
  if (person.status === 'erased') return t`The account is erased.`
  if (actor.personId === person.id) return t`This is your own account.`
  const refusal = refusalOf(action, actor, person)
  if (refusal?.code === 'forbidden') return t`Your role cannot manage this account.`
  if (refusal !== null && person.isBuiltIn && action === 'suspend') return t`This is a built-in program.`
  return refusal === null && isUseful[action](person, false, []) ? null : ineligibleReasons[action]
}

/** Of people who were found by a part of their name, those first of whom a name begins with it. */
export function beginningFirst<Person extends Pick<PersonView, 'name' | 'displayName'>>(
  found: readonly Person[],
  text: string,
): Person[] {
  const wanted = text.trim().toLocaleLowerCase()
  const begins = ({ name, displayName }: Person) =>
    [name, ...displayName.toLocaleLowerCase().split(/\s+/)].some((part) => part.startsWith(wanted))
  return [...found.filter(begins), ...found.filter((person) => !begins(person))]
}

/** The roles that `actor` may give. */
export const grantableRoles = (actor: Role): Role[] => roles.filter((role) => mayGrant(actor, role))

/** What each role is for, in one sentence. */
export const roleMeanings: Record<Role, string> = {
  owner: t`Has full access, including erasing people and appointing owners.`,
  security: t`Manages people, devices, settings and the audit log. Cannot change or appoint owners.`,
  operator: t`Manages the node, devices, channels and groups.`,
  installer: t`Sets up the node and manages its network. Cannot chat.`,
  auditor: t`Reads the audit log. Cannot chat or change settings.`,
  helpdesk: t`Supports members: adds accounts, sets passwords and revokes devices.`,
  member: t`Can chat. Has no administrative access.`,
}
