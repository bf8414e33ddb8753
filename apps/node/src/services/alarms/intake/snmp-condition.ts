/** Pairs the standard traps that raise and clear one condition. */
import type { Condition } from './alarm.ts'
import {
  interfaces,
  linkDown,
  linkUp,
  standardOidOf,
  upsAlarmAdded,
  upsAlarmRemoved,
  upsAlarms,
  upsOnBattery,
} from './snmp-mibs.ts'
import type { Notification, Varbind } from './snmp-pdu.ts'
import { formatValue } from './snmp-values.ts'

export function conditionOfTrap({ oid, varbinds }: Notification): Condition {
  const trap = standardOidOf(oid)
  if (trap === linkDown || trap === linkUp) {
    const index = interfaceOf(varbinds)
    return { name: `link ${index}`, isCleared: trap === linkUp, ...(index === '' && { isGroup: true }) }
  }
  if (trap === upsOnBattery.trap) return { name: `ups ${upsOnBattery.alarm}`, isCleared: false }
  if (trap !== upsAlarmAdded && trap !== upsAlarmRemoved)
    return { name: trap, isCleared: false, isGroup: true }
  const values = varbinds.map(formatValue)
  // A vendor's alarm has no well-known OID, but both traps carry the same variables.
  const alarm = values.find((value) => upsAlarms.has(value)) ?? values.join()
  return { name: `ups ${alarm}`, isCleared: trap === upsAlarmRemoved }
}

/** The value of ifIndex, or else the instance of another column of the interface table. */
function interfaceOf(varbinds: readonly Varbind[]): string {
  const columns = varbinds.filter(({ oid }) => oid.startsWith(`${interfaces}.`))
  const index = columns.find(({ oid }) => `${oid}.`.startsWith(`${interfaces}.1.`))
  return index ? formatValue(index) : (columns[0]?.oid.split('.').at(-1) ?? '')
}
