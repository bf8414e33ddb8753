/** The hashed keys that 0.4.0 and 0.3.0 give a device's faults. Their alarms may still be active, so this file must not change. */
import { hash } from 'node:crypto'
import {
  interfaceOf,
  linkDown,
  linkUp,
  standardOidOf,
  upsAlarmAdded,
  upsAlarmRemoved,
  upsAlarms,
  upsOnBattery,
} from './snmp-mibs.ts'
import type { Notification } from './snmp-pdu.ts'
import { formatValue } from './snmp-values.ts'

export interface FormerName {
  name: string
  /** The name covers several faults, which differ in their text. */
  isGroup: boolean
}

export interface Keys {
  /** An all-clear with this key also ends the alarms whose keys extend it. */
  key: string
  alarmKey: string
}

const hashOf = (parts: readonly string[]): string => hash('sha256', JSON.stringify(parts), 'base64url')

/** @param sender the protocol, the address and the device's stable name */
export function formerKeys(
  sender: readonly [string, string, string],
  text: string,
  { name, isGroup }: FormerName = { name: '', isGroup: true },
): Keys {
  const key = hashOf([...sender, name])
  return { key, alarmKey: isGroup ? extendedKey(key, text) : key }
}

export const extendedKey = (key: string, text: string): string => `${key}\n${hashOf([text]).slice(0, 22)}`

export function formerNameOfTrap({ oid, varbinds }: Notification): FormerName {
  const trap = standardOidOf(oid)
  if (trap === linkDown || trap === linkUp) {
    const index = interfaceOf(varbinds)
    return { name: `link ${index}`, isGroup: index === '' }
  }
  if (trap === upsOnBattery.trap) return { name: `ups ${upsOnBattery.alarm}`, isGroup: false }
  if (trap !== upsAlarmAdded && trap !== upsAlarmRemoved) return { name: trap, isGroup: true }
  const values = varbinds.map(formatValue)
  return { name: `ups ${values.find((value) => upsAlarms.has(value)) ?? values.join()}`, isGroup: false }
}
