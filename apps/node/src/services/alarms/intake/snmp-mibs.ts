/** Names from the standard MIBs: SNMPv2-MIB (RFC 3418), IF-MIB (RFC 2863) and UPS-MIB (RFC 1628). Vendor MIBs are not loaded. */

import type { Priority } from '@holdfast/api/contract/names'
import type { Varbind } from './snmp-pdu.ts'
import { formatValue } from './snmp-values.ts'

export type Meaning = readonly [name: string, priority: Priority]

const standard = '1.3.6.1.6.3.1.1.5'
export const interfaces = '1.3.6.1.2.1.2.2.1'
const ups = '1.3.6.1.2.1.33'

/** The translation from version 1 inserts a 0 before the last number. */
export const standardOidOf = (oid: string): string => oid.replace(/\.0(\.\d+)$/, '$1')

export const linkDown = `${standard}.3`
export const linkUp = `${standard}.4`
export const upsOnBattery = { trap: `${ups}.2.1`, alarm: `${ups}.1.6.3.2` } as const
export const upsAlarmAdded = `${ups}.2.3`
export const upsAlarmRemoved = `${ups}.2.4`

export const traps: Readonly<Record<string, Meaning>> = {
  [`${standard}.1`]: ['cold start', 'normal'],
  [`${standard}.2`]: ['warm start', 'normal'],
  // Access ports go down whenever a computer is switched off.
  [linkDown]: ['link down', 'normal'],
  [linkUp]: ['link up', 'normal'],
  [`${standard}.5`]: ['authentication failure', 'normal'],
  [`${standard}.6`]: ['EGP neighbour lost', 'normal'],
  [upsOnBattery.trap]: ['UPS on battery', 'high'],
  [`${ups}.2.2`]: ['UPS test completed', 'normal'],
  [upsAlarmAdded]: ['UPS alarm', 'high'],
  [upsAlarmRemoved]: ['UPS alarm cleared', 'normal'],
}

/** upsWellKnownAlarms, in the order of their OIDs. */
const alarms: readonly Meaning[] = [
  ['battery needs replacement', 'high'],
  ['on battery', 'high'],
  ['low battery', 'urgent'],
  ['battery depleted', 'urgent'],
  ['temperature out of tolerance', 'high'],
  ['input out of tolerance', 'high'],
  ['output out of tolerance', 'high'],
  ['output overload', 'urgent'],
  ['on bypass', 'high'],
  ['bypass out of tolerance', 'high'],
  ['output off as requested', 'normal'],
  ['UPS off as requested', 'normal'],
  ['charger failed', 'high'],
  ['output off', 'urgent'],
  ['system off', 'urgent'],
  ['fan failure', 'high'],
  ['fuse failure', 'high'],
  ['general fault', 'high'],
  ['diagnostic test failed', 'high'],
  ['communication lost', 'high'],
  ['awaiting power', 'high'],
  ['shutdown pending', 'urgent'],
  ['shutdown imminent', 'urgent'],
  ['test in progress', 'normal'],
]
export const upsAlarms: ReadonlyMap<string, Meaning> = new Map(
  alarms.map((alarm, index) => [`${ups}.1.6.3.${index + 1}`, alarm]),
)

const linkStates = ['up', 'down', 'testing', 'unknown', 'dormant', 'notPresent', 'lowerLayerDown']
const testResults = ['donePass', 'doneWarning', 'doneError', 'aborted', 'inProgress', 'noTestsInitiated']

/** The variables of the traps above, with the labels of an enumeration that starts at 1. */
export const objects: Readonly<Record<string, readonly [name: string, labels?: readonly string[]]>> = {
  [`${interfaces}.1`]: ['ifIndex'],
  [`${interfaces}.3`]: ['ifType'],
  [`${interfaces}.7`]: ['ifAdminStatus', linkStates],
  [`${interfaces}.8`]: ['ifOperStatus', linkStates],
  [`${ups}.1.2.2`]: ['upsSecondsOnBattery'],
  [`${ups}.1.2.3`]: ['upsEstimatedMinutesRemaining'],
  [`${ups}.1.2.4`]: ['upsEstimatedChargeRemaining'],
  [`${ups}.1.6.2.1.1`]: ['upsAlarmId'],
  [`${ups}.1.6.2.1.2`]: ['upsAlarmDescr'],
  [`${ups}.1.7.1`]: ['upsTestId'],
  [`${ups}.1.7.2`]: ['upsTestSpinLock'],
  [`${ups}.1.7.3`]: ['upsTestResultsSummary', testResults],
  [`${ups}.1.7.5`]: ['upsTestStartTime'],
  [`${ups}.1.7.6`]: ['upsTestElapsedTime'],
  [`${ups}.1.9.7`]: ['upsConfigLowBattTime'],
}

/** The value of ifIndex, or else the instance of another column of the interface table; empty if the trap has neither. */
export function interfaceOf(varbinds: readonly Varbind[]): string {
  const columns = varbinds.filter(({ oid }) => oid.startsWith(`${interfaces}.`))
  const index = columns.find(({ oid }) => `${oid}.`.startsWith(`${interfaces}.1.`))
  return index ? formatValue(index) : (columns[0]?.oid.split('.').at(-1) ?? '')
}
