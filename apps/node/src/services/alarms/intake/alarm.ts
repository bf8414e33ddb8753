import { createHash } from 'node:crypto'
import { limits } from '@holdfast/api/contract/limits'
import { type Priority, priorities } from '@holdfast/api/contract/names'
import * as z from 'zod'
import { newId } from '../../../platform/random.ts'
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
  /** The name covers several faults, which differ in their text. */
  isGroup?: true
}

export interface Alarm {
  text: string
  priority: Priority
  /** What the device calls its addressees. Where its program is in a channel of such a name, the alarm goes there alone. */
  to?: readonly string[]
  /** Tells devices behind one address apart: a syslog host name, an SNMP agent address, a mail sender or an MQTT client id. */
  device?: string | undefined
  /** One of several states of a device, such as an MQTT topic. */
  topic?: string
  /** Default: the topic, or else the whole device. */
  condition?: Condition
  /** Not shown. Alarms that differ in it are not repeats. */
  id?: string | undefined
  /** The device's precise time of the event, which is equal in its copies for several nodes. */
  stamp?: string | undefined
  /** Where this is set, even to none, a truncated text is also attached in full. */
  files?: readonly Attachment[]
  /** The device waits for a confirmation, so a full spool refuses the alarm instead of dropping an older one. */
  awaitsConfirmation?: boolean
  /** An MQTT last will. It reports the device's absence, so it is no beat. */
  isWill?: true
}

export interface Sender {
  address: string
  protocol: ProtocolName
}

/** The parts of a mail that are too large for memory. */
export interface Enclosure {
  /** Not truncated. */
  text: string
  files: readonly Attachment[]
}

/** A record of the spool. Later releases must be able to read it. */
export const spooledAlarmSchema = z.object({
  id: z.string().regex(/^[\w-]+$/),
  /** The order of receipt, which the spool assigns. */
  no: z.number(),
  /** The time of receipt. */
  at: z.number(),
  programId: z.string(),
  address: z.string(),
  protocol: z.enum(protocolNames),
  device: z.string(),
  to: z.array(z.string()),
  text: z.string(),
  priority: z.enum(priorities),
  /** Equal for repeats: a hash of the device and the whole content. */
  fingerprint: z.string(),
  /** A hash of the sender and its condition or topic. Open alarms of earlier releases have this key, so it must not change. */
  key: z.string(),
  /** A `condition` is identified by `key`, and a `fault` by `key` and its text. `attachments` follow a text that is posted already. */
  kind: z.enum(['fault', 'condition', 'all-clear', 'attachments']),
  /** Equal for alarms that differ only in numbers, as those of a flood do. */
  subject: z.string(),
  /** Whether it continues a run of identical input: directly, or `periodic` among other input. */
  run: z.enum(['begins', 'continues', 'periodic']),
  /** A hash of `Alarm.stamp`. */
  stamp: z.string().optional(),
  /** The time of the latest repeat that arrived while it waited. */
  repeatedAt: z.number().optional(),
  /** Of an all-clear: by channel ID, the sender's latest message that this node had applied at the receipt. */
  appliedSeqs: z.record(z.string(), z.number()).optional(),
  /** Size of its `Enclosure` on disk; 0: that did not fit. */
  attachmentBytes: z.number().optional(),
  /** IDs of the channels that have it already. */
  storedIn: z.array(z.string()),
})
export type SpooledAlarm = z.infer<typeof spooledAlarmSchema>

/** An alarm that is being posted. */
export interface Received extends SpooledAlarm {
  program: PersonRecord
  /** Monotonic time, ms. */
  receivedAt: number
  isRetry: boolean
  /** It has outlasted a restart, so `receivedAt` rests on the wall clock. */
  isRestored?: boolean | undefined
}

export const hashOf = (parts: readonly unknown[]): string =>
  createHash('sha256').update(JSON.stringify(parts)).digest('base64url')

/** Many MQTT clients choose a new ID for each connection. */
const stableName = (protocol: ProtocolName, device: string) => (protocol === 'mqtt' ? '' : device)

export const keyOf = ({ protocol, address }: Sender, device = '', condition = ''): string =>
  hashOf([protocol, address, stableName(protocol, device), condition])

/** An all-clear with `key` also closes the alarms whose keys extend it. */
export const alarmKeyOf = ({ key, kind, text }: SpooledAlarm): string =>
  kind === 'fault' ? `${key}\n${hashOf([text]).slice(0, 22)}` : key

/** Names the device, which has its own order, rate limit and spool quota. */
export const laneOf = ({ programId, address, protocol, device, kind }: SpooledAlarm): string =>
  `${programId} ${address} ${kind === 'attachments' ? kind : `/${stableName(protocol, device)}`}`

/** Whether only input with the same key can report its recovery. Otherwise, any other input of the device may. */
export const hasOwnState = ({ protocol, kind }: Pick<SpooledAlarm, 'protocol' | 'kind'>): boolean =>
  protocol === 'mqtt' || kind !== 'fault'

/** Whether a recovery may have preceded it, so that it is posted even if the latest message is identical. */
export const followsGap = ({ run }: SpooledAlarm): boolean => run !== 'continues'

export function receive(
  alarm: Alarm,
  context: Pick<SpooledAlarm, 'address' | 'protocol' | 'programId' | 'at'>,
  observe: (scope: string, content: string, kind: SpooledAlarm['kind']) => SpooledAlarm['run'],
): { spooled: SpooledAlarm; enclosure: Enclosure | null } {
  const { priority, to = [], device = '', id, files, condition, topic } = alarm
  const text = cleanText(alarm.text)
  const contents = files?.map(({ name, content }) => [
    name,
    createHash('sha256').update(content).digest('hex'),
  ])
  const key = keyOf(context, device, condition?.name ?? topic)
  const kind = condition?.isCleared ? 'all-clear' : condition && !condition.isGroup ? 'condition' : 'fault'
  const scope = hasOwnState({ ...context, kind }) ? key : keyOf(context, device)
  const content = hashOf([text, priority, id, contents])
  // One character more than fits, so that the truncation is still detected.
  const kept = firstBytes(text, limits.bodyBytes + 4)
  const spooled: SpooledAlarm = {
    ...context,
    ...{ id: newId('m'), no: 0, storedIn: [], text: kept, priority, key, kind },
    to: to.map((name) => name.slice(0, 4 * limits.nameLength)),
    device: shortName(device),
    fingerprint: hashOf([context.protocol, device, text, priority, id, contents]),
    subject: hashOf([key, priority, kept.replaceAll(/\d+/g, '')]).slice(0, 11),
    run: observe(scope, content, kind),
    ...(alarm.stamp && { stamp: hashOf([alarm.stamp]).slice(0, 11) }),
  }
  const isEnclosed = files && (files.length > 0 || Buffer.byteLength(kept) > limits.bodyBytes / 2)
  return { spooled, enclosure: isEnclosed ? { text, files } : null }
}
