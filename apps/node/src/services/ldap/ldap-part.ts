import { HoldfastError } from '@holdfast/api/contract/errors'
import type { Part } from '../../data/part.ts'
import { ldapConfigOf, ldapConfigVersion } from '../../state/identities/ldap-settings.ts'
import type { LdapSourceOptions } from './ldap-source.ts'

export function ldapPart({ directory }: LdapSourceOptions): Part {
  const refuse = () => Promise.reject(new HoldfastError('not-found', 'No directory is connected.'))
  const get = () => ({ version: ldapConfigVersion(directory), config: ldapConfigOf(directory) })
  return { name: 'ldap', api: { ldap: { get, set: refuse, remove: refuse, test: refuse, groups: refuse } } }
}
