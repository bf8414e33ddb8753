/** The directory connection is a replicated setting. Edge nodes do not receive it. */
import type { LdapConfig } from '@holdfast/api/contract/ldap'
import type { Directory } from '../directory.ts'

export const ldapSettingKey = 'ldap.config'

export interface StoredLdap {
  config: LdapConfig
  sealedPassword: string
}

export const storedLdapOf = (directory: Pick<Directory, 'setting'>): StoredLdap | null =>
  directory.setting<StoredLdap | null>(ldapSettingKey, null)

export const ldapConfigOf = (directory: Pick<Directory, 'setting'>): LdapConfig | null =>
  storedLdapOf(directory)?.config ?? null

export const ldapConfigVersion = ({ settings }: Pick<Directory, 'settings'>): number =>
  settings.get(ldapSettingKey)?.version ?? 0
