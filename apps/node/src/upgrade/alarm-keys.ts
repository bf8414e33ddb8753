/**
 * The hashed alarm keys that 0.3.0 and 0.4.0 gave to the faults of devices and to ringing alerts. A hash cannot be converted into
 * today's readable key, so a report keeps using it until the alarm that has it has ended. The hashes must therefore never change.
 */
import { hash } from 'node:crypto'
import { alertKey } from '@holdfast/api/contract/alerts'
import type { AlarmSource, Origin } from '../state/alarms/alarm.ts'
import { stateOf } from '../state/alarms/alarm-states.ts'

export interface FormerName {
  name: string
  /** The name covers several faults, which differ in their text. */
  isGroup: boolean
}

export interface FormerKeys {
  /** The key of the all-clear. */
  key: string
  alarmKey: string
}

const hashOf = (parts: readonly string[]): string => hash('sha256', JSON.stringify(parts), 'base64url')

export const extendedKey = (key: string, text: string): string => `${key}\n${hashOf([text]).slice(0, 22)}`

/** @param sender the protocol, the address and the device's stable name */
export function formerKeys(
  sender: readonly [string, string, string],
  text: string,
  { name, isGroup }: FormerName = { name: '', isGroup: true },
): FormerKeys {
  const key = hashOf([...sender, name])
  return { key, alarmKey: isGroup ? extendedKey(key, text) : key }
}

/** @returns the keys that a report must use instead of its own, or undefined if no active alarm has them */
export function formerKeysInUse(
  alarms: Pick<AlarmSource, 'unclearedWithKey'>,
  origin: Origin,
  { key, alarmKey }: FormerKeys,
  isAllClear: boolean,
): FormerKeys | undefined {
  const named = isAllClear ? key : alarmKey
  const isInUse = alarms.unclearedWithKey(origin, named).some((alarm) => stateOf(alarm) !== 'ended')
  return isInUse ? { key, alarmKey: named } : undefined
}

/**
 * The names that a device may have in a stored key. 0.5.0 took no plain word for a host name in RFC 3164 syslog.
 * @param current its name in today's keys
 */
export const formerDevices = (
  protocol: string,
  address: string,
  host: string,
  current: string | undefined,
): (string | undefined)[] =>
  protocol === 'syslog' && /^[A-Za-z_]+$/.test(host) ? [current, address] : [current]

/** @param key the one in the MQTT message's payload */
export const formerNameOfMessage = (topic: string, key: string | undefined): FormerName => ({
  name: key ?? topic,
  isGroup: key === undefined,
})

const linkDownAndUp = ['1.3.6.1.6.3.1.1.5.3', '1.3.6.1.6.3.1.1.5.4']
const ups = '1.3.6.1.2.1.33'
const upsOnBattery = { trap: `${ups}.2.1`, alarm: `${ups}.1.6.3.2` } as const
const upsAlarmAddedAndRemoved = [`${ups}.2.3`, `${ups}.2.4`]
/** upsWellKnownAlarms (RFC 1628). */
const upsAlarms = new Set(Array.from({ length: 24 }, (_, index) => `${ups}.1.6.3.${index + 1}`))

/**
 * @param trap the OID of an SNMP trap, in its standard form
 * @param index the number of the interface that it names, or an empty string
 * @param values its variables as text
 */
export function formerNameOfTrap(trap: string, index: string, values: readonly string[]): FormerName {
  if (linkDownAndUp.includes(trap)) return { name: `link ${index}`, isGroup: index === '' }
  if (trap === upsOnBattery.trap) return { name: `ups ${upsOnBattery.alarm}`, isGroup: false }
  if (!upsAlarmAddedAndRemoved.includes(trap)) return { name: trap, isGroup: true }
  return { name: `ups ${values.find((value) => upsAlarms.has(value)) ?? values.join()}`, isGroup: false }
}

export const formerKeyOfAlert = (alert: Parameters<typeof alertKey>[0]): string =>
  `alert-${hash('sha256', JSON.stringify(alertKey(alert))).slice(0, 32)}`
