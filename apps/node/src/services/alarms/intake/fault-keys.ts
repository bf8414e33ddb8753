/**
 * The alarm key of a report: `NAME`, `TOPIC` and `DEVICE` on separate lines, as far as it has them. A silence of the name therefore
 * covers every device, and an all-clear only its own. Without a name, the text follows as the last line.
 */
import { limits } from '@holdfast/api/contract/limits'
import { subkeySeparator } from '../../../state/alarms/alarm.ts'
import { fitted, keyLine, keyName } from '../rules/key-name.ts'

/** With the name, they fit `limits.alarmKeyLength`. */
const lengths = { topic: 58, device: 60 } as const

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
    const key = name === undefined ? keyName(text) : fitted(name, limits.alarmKeyLength)
    return { key, alarmKey: key }
  }
  const scope = [
    ...(topic === undefined ? [] : [keyLine(topic, lengths.topic)]),
    keyLine(device, lengths.device),
  ]
  const key = [...(name === undefined ? [] : [keyName(name)]), ...scope].join(subkeySeparator)
  return { key, alarmKey: name === undefined ? key + subkeySeparator + keyName(text) : key }
}
