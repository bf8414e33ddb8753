import type { Part } from '../../data/part.ts'

export const ldapPart = (_options: object): Part => ({ name: 'ldap', api: { ldap: {} } })
