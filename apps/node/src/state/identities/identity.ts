import type { IdentityProvider, MappableRole } from '@holdfast/api/contract/identities'
import type { Row } from '@holdfast/db'

/** The part of a row of `identity` that is kept in memory, on the person's record. */
export interface IdentityRecord extends Row<'identity', 'subject' | 'name'> {
  provider: IdentityProvider
  grantedRole: MappableRole | null
  suspendedBySync: boolean
}

export const identitiesColumn = `(SELECT json_group_array(json_object('provider', provider, 'subject', subject, 'name', identity.name,
  'grantedRole', grantedRole, 'suspendedBySync', json(iif(suspendedBySync, 'true', 'false'))) ORDER BY provider)
  FROM identity WHERE personId = person.id) AS identities`

type Linked = { identities: readonly IdentityRecord[] } | undefined

export const identityOf = (person: Linked, provider: IdentityProvider): IdentityRecord | undefined =>
  person?.identities.find((identity) => identity.provider === provider)

export const providersOf = (person: Linked): IdentityProvider[] =>
  person?.identities.map(({ provider }) => provider) ?? []

/** Providers compare login names without regard to case. */
export const loginKey = (name: string): string => name.trim().normalize('NFC').toLowerCase()

export const providerTitles: Record<IdentityProvider, string> = {
  ldap: 'the directory',
  oidc: 'single sign-on',
}
