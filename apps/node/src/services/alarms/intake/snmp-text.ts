/** Turns a trap into an alarm: its name, then every variable in the sender's order. */

import { Decoder } from '../../../platform/decoder.ts'
import { formerNameOfTrap } from '../../../upgrade/alarm-keys.ts'
import type { ReportFields } from '../rules/report.ts'
import type { Alarm } from './alarm.ts'
import {
  interfaceOf,
  objects,
  standardOidOf,
  traps,
  upsAlarmAdded,
  upsAlarmRemoved,
  upsAlarms,
  upsOnBattery,
} from './snmp-mibs.ts'
import type { Notification, Varbind } from './snmp-pdu.ts'
import { formatValue, textOf } from './snmp-values.ts'

export function alarmOfTrap(trap: Notification, decoder = new Decoder()): Alarm {
  const { oid, agent, varbinds } = trap
  const standardOid = standardOidOf(oid)
  const known = traps[standardOid]
  const [name, usual] = known ?? [`Trap ${oid}`.trim(), 'normal']
  const values = varbinds.map(
    (varbind) =>
      textOf(varbind, decoder) ??
      (known ? describe(varbind, decoder) : `${varbind.oid} = ${formatValue(varbind)}`),
  )
  const [raised] =
    standardOid === upsAlarmAdded
      ? varbinds.flatMap((each) => upsAlarms.get(formatValue(each))?.[1] ?? [])
      : []
  const fields: ReportFields = { trap: known ? name : oid, ...fieldsOf(trap, decoder) }
  const hasCounter = standardOid === upsOnBattery.trap && /^\d{1,9}$/.test(fields.upsSecondsOnBattery ?? '')
  return {
    text: values.length === 0 ? name : `${name}: ${values.join(', ')}`,
    ...(!known && values.length > 0 && { envelopeLength: name.length + 2 }),
    priority: raised ?? usual,
    ...(!known && { isUnrated: true }),
    fields,
    ...(hasCounter && { activeS: Number(fields.upsSecondsOnBattery) }),
    formerName: formerNameOfTrap(standardOid, interfaceOf(varbinds), varbinds.map(formatValue)),
    ...(agent !== undefined && { device: agent }),
    ...decoder.remarks,
  }
}

function fieldsOf({ oid, varbinds }: Notification, decoder: Decoder): ReportFields {
  const trap = standardOidOf(oid)
  const values = trap === upsOnBattery.trap ? [upsOnBattery.alarm] : varbinds.map(formatValue)
  const isUpsAlarm = [upsOnBattery.trap, upsAlarmAdded, upsAlarmRemoved].includes(trap)
  const index = interfaceOf(varbinds)
  return {
    // A vendor's alarm has no well-known OID, but its 2 traps carry the same variables.
    ...(isUpsAlarm && {
      upsAlarm: values.map((value) => upsAlarms.get(value)?.[0]).find(Boolean) ?? values.join(),
    }),
    ...(index !== '' && { interface: index }),
    ...Object.fromEntries(varbinds.map((each) => variableOf(each, decoder))),
  }
}

/** A variable of a standard trap. */
const describe = (varbind: Varbind, decoder: Decoder): string =>
  upsAlarms.get(formatValue(varbind))?.[0] ?? variableOf(varbind, decoder).join(' = ')

/** By name where a standard MIB has one. */
function variableOf(varbind: Varbind, decoder: Decoder): [name: string, value: string] {
  const value = formatValue(varbind)
  const dot = varbind.oid.lastIndexOf('.')
  const [name, labels] = objects[varbind.oid.slice(0, dot)] ?? []
  if (name === undefined) return [varbind.oid, textOf(varbind, decoder) ?? value]
  const instance = varbind.oid.slice(dot)
  const label = labels?.[Number(value) - 1]
  return [name + (instance === '.0' ? '' : instance), label === undefined ? value : `${label} (${value})`]
}
