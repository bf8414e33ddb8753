import type { Part } from '../../data/part.ts'

export const ldapSyncPart = (_options: object): Part => ({ name: 'ldap-sync' })
