import type { Directory } from './directory.ts'
import type { Setting } from './settings/table.ts'

export type StoredSnmpUser = Extract<Setting<'snmp.user.'>, { sealed: string }>

/** A device's SNMPv3 user, in the form that the core stores. */
export function snmpUserOf({ settings }: Pick<Directory, 'settings'>, id: string): StoredSnmpUser | null {
  const user = settings.get(`snmp.user.${id}`)
  return user && 'sealed' in user ? user : null
}
