import type { Part } from '../../../data/part.ts'
import { type LdapSourceOptions, ldapSource } from '../ldap/ldap-source.ts'
import { IdentitiesService } from './identities.ts'
import type { ProvisionOptions } from './provision.ts'

export function identitiesPart(options: ProvisionOptions & LdapSourceOptions): Part {
  const source = ldapSource(options)
  const directoryUsers = async () => (await source.snapshot()).users
  return {
    name: 'identities',
    service: 'identity',
    api: { identities: new IdentitiesService({ ...options, directoryUsers }) },
  }
}
