import { createHash } from 'node:crypto'
import { limits } from '@holdfast/api/contract/limits'
import type { MessagePost } from '@holdfast/api/contract/messages'
import { type Priority, priorities } from '@holdfast/api/contract/names'
import type { DeviceRule } from '@holdfast/api/contract/tokens'
import type { PersonRecord } from '../../../state/directory.ts'
import { cleanText, firstBytes, shortName } from './alarm-text.ts'

export const protocolNames = ['syslog', 'snmp', 'smtp', 'mqtt'] as const
export type ProtocolName = (typeof protocolNames)[number]

export interface Attachment {
  name: string
  type: string
  /** Used up by the upload. */
  content: Uint8Array
}

/** The state that an alarm is about, where the protocol names one. */
export interface Condition {
  name: string
  isCleared: boolean
}

export interface Alarm {
  text: string
  priority: Priority
  /** What the device calls its addressees. Where its program is in a channel of such a name, the alarm goes there alone. */
  to?: readonly string[]
  /** Tells devices behind one address apart: a syslog host name, an SNMP agent address, a mail sender or an MQTT client id. */
  device?: string | undefined
  /** One of several states of a device, such as an MQTT topic. The rate limit keeps the latest alarm of each. */
  topic?: string
  /** Default: the topic, or else the whole device. */
  condition?: Condition
  /** Not shown. Alarms that differ in it are not repeats. */
  id?: string | undefined
  /** Where this is set, even to none, a truncated text is also attached in full. */
  files?: readonly Attachment[]
  /** The device waits for a confirmation, so the rate limit delays the alarm instead of dropping it. */
  awaitsConfirmation?: boolean
}

export interface Sender {
  address: string
  protocol: ProtocolName
}

/** An alarm on its way into the program's channels. */
export interface Received extends Alarm, Sender {
  to: readonly string[]
  device: string
  program: PersonRecord
  /** Equal for repeats: a hash of the device and the whole content. */
  fingerprint: string
  /** The message fields that the program's alarm rule adds. */
  ruled?: Pick<MessagePost, 'ack' | 'alarmKey' | 'allClear' | 'priority'> | undefined
  /** Monotonic time, ms. */
  receivedAt: number
}

export const hashOf = (parts: readonly unknown[]): string =>
  createHash('sha256').update(JSON.stringify(parts)).digest('base64url')

export function receive(
  alarm: Alarm,
  context: Pick<Received, 'address' | 'protocol' | 'program' | 'receivedAt'>,
  rule: DeviceRule | null = null,
): Received {
  const { priority, to = [], device = '', id, files } = alarm
  const text = cleanText(alarm.text)
  const contents = files?.map(({ name, content }) => [
    name,
    createHash('sha256').update(content).digest('hex'),
  ])
  return {
    ...alarm,
    ...context,
    // One character more than fits, so that the truncation is still detected.
    text: files === undefined ? firstBytes(text, limits.bodyBytes + 4) : text,
    to,
    device: shortName(device),
    ruled: rule === null ? undefined : applyRule(rule, alarm, context),
    fingerprint: hashOf([context.protocol, device, text, priority, id, contents]),
  }
}

function applyRule(
  { ack, minPriority }: DeviceRule,
  alarm: Alarm,
  { address, protocol }: Sender,
): Received['ruled'] {
  // Many MQTT clients choose a new ID for each connection.
  const device = protocol === 'mqtt' ? '' : (alarm.device ?? '')
  const alarmKey = hashOf([protocol, address, device, alarm.condition?.name ?? alarm.topic ?? ''])
  if (alarm.condition?.isCleared) return { alarmKey, allClear: true, priority: 'normal' }
  if (priorities.indexOf(alarm.priority) < priorities.indexOf(minPriority)) return undefined
  return { alarmKey, ack, priority: 'urgent' }
}
