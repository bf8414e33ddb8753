/** A device's SNMPv3 user is a replicated setting of its program. Edge nodes receive its keys in place of the passwords. */
import type { SnmpUserView } from '@holdfast/api/contract/snmp-users'
import type { Applying } from './applying.ts'
import type { Directory } from './directory.ts'
import { storeSetting } from './store-setting.ts'

export interface StoredSnmpUser {
  view: SnmpUserView
  /** The user with its passwords, as encrypted JSON. */
  sealed: string
}

const keyPrefix = 'snmp.user.'

export const snmpUserKey = (programId: string): string => `${keyPrefix}${programId}`

/** Null: the key is that of another setting. */
export const programOfSnmpUser = (key: string): string | null =>
  key.startsWith(keyPrefix) ? key.slice(keyPrefix.length) : null

export const snmpUserOf = (directory: Pick<Directory, 'setting'>, programId: string): StoredSnmpUser | null =>
  directory.setting<StoredSnmpUser | null>(snmpUserKey(programId), null)

export function storeSnmpUser(applying: Applying, programId: string, user: StoredSnmpUser): void {
  storeSetting(applying, snmpUserKey(programId), user)
}

export function dropSnmpUser(applying: Applying, programId: string): void {
  if (snmpUserOf(applying.directory, programId) === null) return
  applying.run('DELETE FROM setting WHERE key = ?', snmpUserKey(programId))
  applying.changed('setting', snmpUserKey(programId))
}
