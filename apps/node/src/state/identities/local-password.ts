import { refuse } from '../applying.ts'
import type { PersonRecord } from '../directory.ts'
import { providerTitles } from './identity.ts'

/** @throws HoldfastError `conflict` if the account signs in through a provider, and therefore has no local password */
export function refuseProviderAccount(person: PersonRecord | undefined): void {
  const identity = person?.identities[0]
  if (person === undefined || identity === undefined) return
  const where = identity.provider === 'ldap' ? 'in the directory' : 'at the identity provider'
  refuse(
    'conflict',
    `${person.name} signs in through ${providerTitles[identity.provider]} and has no Holdfast password. Change or reset the password ${where}.`,
  )
}
