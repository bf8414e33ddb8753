/** Who may change somebody's account or decide about their devices, if the policy table admits the action. */

import { msg } from '../node-text.ts'
import {
  allowed,
  mayConfirm,
  mayDecideDeviceOf,
  mayGrant,
  maySpeakForServices,
  type Role,
} from '../policy.ts'
import { isActive, type User } from './facts.ts'
import { conflict, forbidden, type Refusal } from './refusal.ts'

/** The account that is acted on. */
export interface Account {
  id: string
  name: string
  role: Role
}

export interface AccountFacts extends Account {
  kind: 'person' | 'service'
  status: 'active' | 'suspended' | 'erased'
  isProgram: boolean
  isBuiltIn?: boolean
  factors: readonly unknown[]
}

export type AccountAction =
  | 'update'
  | 'setRole'
  | 'setPassword'
  | 'resetFactors'
  | 'endSessions'
  | 'unlock'
  | 'suspend'
  | 'resume'
  | 'erase'

/** Nobody changes an account whose role they could not grant. */
export const rankRefusal = (user: User, { name, role }: Pick<Account, 'name' | 'role'>): Refusal | null =>
  mayGrant(user.role, role) ? null : forbidden(msg`You may not change ${name}, whose role is ${role}.`)

export const grantRefusal = (user: User, role: Role): Refusal | null =>
  mayGrant(user.role, role) ? null : forbidden(msg`You may not grant the role ${role}.`)

/** A service keeps the password that it is given, so the person who sets it could sign in as the service. */
export const servicePasswordRefusal = (user: User, name: string): Refusal | null =>
  maySpeakForServices(user.role)
    ? null
    : forbidden(
        msg`Only owners and security officers can set the password of a service account such as ${name}. Ask one of them.`,
      )

export const programPasswordRefusal = ({ name, isProgram }: AccountFacts): Refusal | null =>
  isProgram
    ? conflict(msg`${name} is a program with tokens. Create a new token instead of a password.`)
    : null

export const ownPasswordRefusal = (userId: string, accountId: string): Refusal | null =>
  userId === accountId
    ? forbidden(msg`Change your own password on your account page, which asks for the current password.`)
    : null

const builtInRefusal = ({ name, isBuiltIn }: AccountFacts): Refusal | null =>
  isBuiltIn
    ? conflict(
        msg`${name} is a built-in program and cannot be suspended or erased. To stop its posts, remove the delivery rules or escalation steps.`,
      )
    : null

type AccountRule = (user: User, account: AccountFacts) => Refusal | null

const ownOrRank: AccountRule = (user, account) => (user.id === account.id ? null : rankRefusal(user, account))

const rules: Record<AccountAction, AccountRule> = {
  update: ownOrRank,
  setRole: (user, account) =>
    rankRefusal(user, account) ??
    (account.isProgram
      ? conflict(
          msg`${account.name} is a program with tokens. Its role is always member, and its tokens determine its permissions.`,
        )
      : null),
  setPassword: (user, account) =>
    ownPasswordRefusal(user.id, account.id) ??
    programPasswordRefusal(account) ??
    rankRefusal(user, account) ??
    (account.kind === 'service' ? servicePasswordRefusal(user, account.name) : null),
  resetFactors: (user, account) =>
    rankRefusal(user, account) ??
    (user.id === account.id ? forbidden(msg`Remove your own second factors under My account.`) : null) ??
    (account.factors.length === 0 ? conflict(msg`${account.name} has no second factor.`) : null),
  endSessions: ownOrRank,
  unlock: rankRefusal,
  suspend: (user, account) =>
    rankRefusal(user, account) ??
    (account.status === 'active' ? null : conflict(msg`${account.name} is already suspended.`)) ??
    builtInRefusal(account),
  resume: (user, account) =>
    rankRefusal(user, account) ??
    (account.status === 'suspended' ? null : conflict(msg`${account.name} is not suspended.`)),
  erase: (user, account) => rankRefusal(user, account) ?? builtInRefusal(account),
}

export const accountRefusal = (action: AccountAction, user: User, account: AccountFacts): Refusal | null =>
  account.status === 'erased'
    ? { code: 'not-found', text: msg`There is no such person.` }
    : rules[action](user, account)

/** Owners always sign in locally, so that a failed identity provider cannot lock everybody out. */
export const mayUseProvider = (role: Role): boolean => role !== 'owner'

/** Linking the account to an identity provider. */
export function linkableRefusal({
  name,
  role,
  kind,
  isProgram,
}: Pick<AccountFacts, 'name' | 'role' | 'kind' | 'isProgram'>): Refusal | null {
  if (!mayUseProvider(role)) return conflict(msg`${name} is an owner, and owners always sign in locally.`)
  return kind !== 'person' || isProgram ? conflict(msg`${name} is a service account.`) : null
}

/** The staff who may confirm a person's identity after a password reset. */
export const confirmersOf = <U extends User>(account: Account, staff: readonly U[]): U[] =>
  staff.filter((each) => each.id !== account.id && isActive(each) && mayConfirm(each.role, account.role))

/** @param account `pastClosedBy` is the ID of the person who set the password */
export function confirmRefusal(
  user: User,
  account: Account & { pastClosedBy: string | null },
  staff: readonly User[],
): Refusal | null {
  const confirmers = confirmersOf(account, staff)
  if (!confirmers.some(({ id }) => id === user.id))
    return forbidden(msg`You may not confirm ${account.name}'s identity.`)
  // A security officer can enter the account of every role below an owner's, and would be their own second person.
  if (user.role !== 'owner' && staff.find(({ id }) => id === account.pastClosedBy)?.role !== 'owner')
    return forbidden(
      msg`An owner must confirm ${account.name}'s identity, because no owner set the password.`,
    )
  return account.pastClosedBy === user.id && confirmers.length > 1
    ? forbidden(msg`You set the password, so someone else must confirm this person's identity.`)
    : null
}

/** Revoking or editing a device, and setting its offline alert. */
export const deviceChangeRefusal = (user: User, { id, name, role }: Account): Refusal | null =>
  user.id === id || mayDecideDeviceOf(user.role, role)
    ? null
    : forbidden(msg`You may not change a device of ${name}, whose role is ${role}.`)

const approvesDevicesOf = (user: User, holder: Pick<Account, 'role'>): boolean =>
  isActive(user) && allowed('devices.approve', user.role) && mayDecideDeviceOf(user.role, holder.role)

/** Whether nobody but the holder may approve the holder's devices. */
export const isSoleApprover = (holder: Pick<Account, 'id' | 'role'>, staff: readonly User[]): boolean =>
  !staff.some((each) => each.id !== holder.id && approvesDevicesOf(each, holder))

export function deviceApprovalRefusal(
  user: User,
  holder: Account & { isSoleApprover?: boolean | undefined },
): Refusal | null {
  if (!approvesDevicesOf(user, holder))
    return forbidden(msg`You may not approve a device of ${holder.name}, whose role is ${holder.role}.`)
  return user.id === holder.id && !holder.isSoleApprover
    ? forbidden(msg`You cannot approve your own device; ask an owner or a security officer.`)
    : null
}

/** A trusted proxy can claim any client address, which defeats lockouts and the address limits of tokens. */
export const nodeSettingRefusal = ({ role }: Pick<User, 'role'>, key: string): Refusal | null =>
  key === 'trustedProxies' && role !== 'owner'
    ? forbidden(
        msg`Only an owner can change trustedProxies, because a trusted proxy can claim any client address.`,
      )
    : null

/** Whether a recovery code lets someone in without an approved device. An owner may have nobody to approve a new one. */
export const recoversWithoutDevice = (role: Role | undefined): boolean => role === 'owner'
