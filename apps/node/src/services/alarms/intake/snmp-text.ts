/** Turns a trap into an alarm: its name, then every variable in the sender's order. */
import type { Alarm } from './alarm.ts'
import { objects, standardOidOf, traps, upsAlarmAdded, upsAlarms } from './snmp-mibs.ts'
import type { Notification, Varbind } from './snmp-pdu.ts'
import { formatValue, textOf } from './snmp-values.ts'

export function alarmOfTrap({ oid, agent, varbinds }: Notification): Alarm {
  const standardOid = standardOidOf(oid)
  const known = traps[standardOid]
  const [name, usual] = known ?? [`Trap ${oid}`.trim(), 'normal']
  const values = varbinds.map(
    (varbind) => textOf(varbind) ?? (known ? describe(varbind) : `${varbind.oid} = ${formatValue(varbind)}`),
  )
  const [raised] =
    standardOid === upsAlarmAdded
      ? varbinds.flatMap((each) => upsAlarms.get(formatValue(each))?.[1] ?? [])
      : []
  return {
    text: values.length === 0 ? name : `${name}: ${values.join(', ')}`,
    priority: raised ?? usual,
    ...(agent !== undefined && { device: agent }),
  }
}

/** A variable of a standard trap, by name where the MIB has one. */
function describe(varbind: Varbind): string {
  const value = formatValue(varbind)
  const alarm = upsAlarms.get(value)
  if (alarm !== undefined) return alarm[0]
  const dot = varbind.oid.lastIndexOf('.')
  const [name, labels] = objects[varbind.oid.slice(0, dot)] ?? []
  if (name === undefined) return `${varbind.oid} = ${value}`
  const instance = varbind.oid.slice(dot)
  const label = labels?.[Number(value) - 1]
  return `${name}${instance === '.0' ? '' : instance} = ${label === undefined ? value : `${label} (${value})`}`
}
