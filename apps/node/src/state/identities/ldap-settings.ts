import type { LdapConfig } from '@holdfast/api/contract/ldap'
import type { Directory } from '../directory.ts'

export const ldapConfigOf = (directory: Pick<Directory, 'settings'>): LdapConfig | null =>
  directory.settings.get('ldap.config')?.config ?? null
