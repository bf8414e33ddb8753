/**
 * The alarm key of a report: `NAME`, `TOPIC` and `DEVICE` on separate lines, as far as it has them. A silence of the name therefore
 * covers every device, and an all-clear only its own. Without a name, the text follows as the last line.
 */
import { hash } from 'node:crypto'
import { limits } from '@holdfast/api/contract/limits'
import { subkeySeparator } from '../../../state/alarms/alarm.ts'

/** Together they fit `limits.alarmKeyLength`. */
const lengths = { name: 80, topic: 58, device: 60 } as const

export interface FaultName {
  name: string | undefined
  text: string
  topic?: string | undefined
  /** Absent for a request, whose token identifies its sender. */
  device?: string | undefined
}

export interface Keys {
  /** An all-clear with this key also ends the alarms whose keys extend it. */
  key: string
  alarmKey: string
}

export function faultKeys({ name, text, topic, device }: FaultName): Keys {
  if (device === undefined) {
    const key = name === undefined ? line(text, lengths.name) : fitted(name, limits.alarmKeyLength)
    return { key, alarmKey: key }
  }
  const scope = [...(topic === undefined ? [] : [line(topic, lengths.topic)]), line(device, lengths.device)]
  const key = [...(name === undefined ? [] : [line(name, lengths.name)]), ...scope].join(subkeySeparator)
  return { key, alarmKey: name === undefined ? key + subkeySeparator + line(text, lengths.name) : key }
}

const line = (text: string, length: number): string => fitted(text.replaceAll(/\s+/g, ' '), length)

/** A hash replaces the end of a longer text. */
const fitted = (text: string, length: number): string =>
  text.length <= length
    ? text
    : `${text.slice(0, length - 12).toWellFormed()}…${hash('sha256', text, 'base64url').slice(0, 11)}`
