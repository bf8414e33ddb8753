/** Decides what a provider's user means for the accounts. Sign-in, the sync and its preview all use this plan. */

import {
  type ExternalUser,
  type IdentityProvider,
  identityLimits,
  type MappableRole,
  mappableRoles,
  type ProviderMapping,
} from '@holdfast/api/contract/identities'
import { limits } from '@holdfast/api/contract/limits'
import { plainName } from '@holdfast/api/contract/name-text'
import { nameSchema } from '@holdfast/api/contract/names'
import type { Directory, PersonRecord } from '../../../state/directory.ts'
import { byLdapLogin, byPendingLink } from '../../../state/directory-indexes.ts'
import type { AccountCreate, AccountUpdate } from '../../../state/identities/account-change.ts'
import { type IdentityRecord, identityOf, loginKey } from '../../../state/identities/identity.ts'

export type AccountPlan<Create = AccountCreate> =
  | { kind: 'create'; change: Create }
  | { kind: 'update'; person: PersonRecord; change: AccountUpdate }
  | { kind: 'nothing'; person: PersonRecord }
  | { kind: 'refusal'; reason: 'name-taken' | 'invalid'; why: string }

type State = Pick<Directory, 'people' | 'groups' | 'personNamed' | 'personWithSubject'>

const cut = (text: string, length: number): string => text.slice(0, length).replace(/\p{Cs}$/u, '')

/** `CORP\Anna O'Neil` and `Anna O'Neil@corp.example` become `anna-o-neil`. Null: no valid name remains. */
export function accountName(loginName: string): string | null {
  const local = loginName.replace(/^.*\\/s, '').replace(/(?<=.)@.*$/s, '')
  const name = plainName(local)
    .replaceAll(/[^\p{Ll}\p{Lo}\p{Lm}\p{M}\p{N}._-]+/gu, '-')
    .replace(/^[\p{M}._-]+/u, '')
  return nameSchema.safeParse(cut(name, limits.nameLength)).data ?? null
}

/** A provider's text as one printable line. */
export const printable = (text: string, length: number): string =>
  cut(
    text
      .replaceAll(/[\p{Cs}\p{Bidi_Control}\ufffd]/gu, '')
      .replaceAll(/[\p{Cc}\s]+/gu, ' ')
      .trim(),
    length,
  ).trim()

/**
 * A plan to create an account lacks its id, and the checks against erased and look-alike names: `planAccounts` adds them.
 * `user` must be enabled at the provider.
 */
export function planAccount(
  state: State,
  provider: IdentityProvider,
  user: ExternalUser,
  mappings: readonly ProviderMapping[],
): AccountPlan<Omit<AccountCreate, 'personId' | 'look'>> {
  const { subject } = user
  const loginName = printable(user.name, identityLimits.nameLength)
  if (subject === '' || subject.length > identityLimits.subjectLength || loginName === '')
    return {
      kind: 'refusal',
      reason: 'invalid',
      why: 'The identity provider sent no valid ID or login name for this user.',
    }
  const displayName = printable(user.displayName, limits.displayNameLength)
  const { role, groups } = mapped(state, provider, user, mappings)
  const person = state.personWithSubject(provider, subject) ?? awaitingLink(state, provider, loginName)
  const identity = identityOf(person, provider)
  if (person === undefined || identity === undefined) {
    const derived = accountName(loginName)
    if (derived === null)
      return {
        kind: 'refusal',
        reason: 'invalid',
        why: `The login name ${loginName} has no letters or digits for an account name.`,
      }
    const former = provider === 'ldap' ? formerAccount(state, { ...user, name: loginName }) : undefined
    if (former !== undefined)
      return {
        kind: 'refusal',
        reason: 'name-taken',
        why: `The account ${former.name} is linked to another directory ID. If it belongs to the same person, as after a rebuild of the directory, an owner can select Reconnect accounts under Settings > Directory, or run holdfast directory reconnect. Otherwise, an owner can add an account with another name and link it.`,
      }
    const isKeptByRenamedUser =
      provider === 'ldap' && identityOf(state.personNamed(derived), 'ldap') !== undefined
    const name = isKeptByRenamedUser ? numberedName(state, derived) : derived
    if (state.personNamed(name) !== undefined)
      return {
        kind: 'refusal',
        reason: 'name-taken',
        why: `Another account is already named ${name}. If it belongs to the same person, an owner can link it.`,
      }
    const addGroups = [...groups].filter(([, isMember]) => isMember).map(([id]) => id)
    return {
      kind: 'create',
      change: { kind: 'create', name, subject, loginName, displayName: displayName || name, role, addGroups },
    }
  }
  if (person.role === 'owner') return { kind: 'nothing', person }
  const differing = [...groups].filter(
    ([id, isMember]) => state.groups.get(id)?.members.has(person.id) !== isMember,
  )
  const nextRole = roleChange(person.role, identity, role)
  const fields = {
    ...(loginName !== identity.name && { loginName }),
    ...(displayName !== '' && displayName !== person.displayName && { displayName }),
    ...(nextRole !== null && { role: nextRole }),
    ...(identity.suspendedBySync && { reactivate: true as const }),
  }
  if (identity.subject !== null && differing.length === 0 && Object.keys(fields).length === 0)
    return { kind: 'nothing', person }
  const ids = (wanted: boolean) => differing.filter(([, isMember]) => isMember === wanted).map(([id]) => id)
  return {
    kind: 'update',
    person,
    change: {
      kind: 'update',
      personId: person.id,
      subject,
      ...fields,
      addGroups: ids(true),
      removeGroups: ids(false),
    },
  }
}

export const hasDisplayName = (person: PersonRecord, user: Pick<ExternalUser, 'displayName'>): boolean =>
  loginKey(person.displayName) ===
  loginKey(printable(user.displayName, limits.displayNameLength) || person.name)

/** The directory account that an unknown user may have had under another ID. A second account would split their history. */
function formerAccount(state: State, user: ExternalUser): PersonRecord | undefined {
  const namesake = state.personNamed(accountName(user.name) ?? '')
  const sameLogin = state.people
    .where(byLdapLogin, loginKey(user.name))
    .find((each) => each === namesake || each.status === 'active' || hasDisplayName(each, user))
  if (sameLogin !== undefined) return sameLogin
  return namesake && identityOf(namesake, 'ldap') && hasDisplayName(namesake, user) ? namesake : undefined
}

/** A renamed user's account keeps its name, so the next user with that login name gets `anna-2`. */
function numberedName(state: State, name: string): string {
  for (let number = 2; ; number += 1) {
    const suffix = `-${number}`
    const numbered = cut(name, limits.nameLength - suffix.length) + suffix
    if (state.personNamed(numbered) === undefined) return numbered
  }
}

/** The highest mapped role, and for each mapped group whether the user belongs in it. */
function mapped(
  state: State,
  provider: IdentityProvider,
  user: ExternalUser,
  mappings: readonly ProviderMapping[],
) {
  const key = (text: string) => (provider === 'ldap' ? text.toLowerCase() : text)
  const own = new Set(user.groups.map(key))
  const matching = mappings.filter(({ external }) => own.has(key(external)))
  const groups = new Map<string, boolean>()
  for (const { group } of mappings)
    if (group !== undefined && state.groups.has(group)) groups.set(group, false)
  for (const { group } of matching) if (group !== undefined && groups.has(group)) groups.set(group, true)
  const role = mappableRoles.find((each) => matching.some((mapping) => mapping.role === each)) ?? 'member'
  return { role, groups }
}

/** A role that a mapping granted follows the mappings. Only a higher mapped role replaces a manually assigned role. */
function roleChange(
  current: MappableRole,
  { grantedRole }: IdentityRecord,
  wanted: MappableRole,
): MappableRole | null {
  if (current === grantedRole) return wanted === current ? null : wanted
  const isAtLeast = wanted !== 'member' && mappableRoles.indexOf(wanted) <= mappableRoles.indexOf(current)
  return isAtLeast ? wanted : null
}

function awaitingLink(state: State, provider: IdentityProvider, loginName: string): PersonRecord | undefined {
  // A directory link has its subject from the start.
  if (provider === 'ldap') return undefined
  return state.people.where(byPendingLink, `${provider} ${loginKey(loginName)}`)[0]
}
