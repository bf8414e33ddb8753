import { createHash } from 'node:crypto'
import { limits } from '@holdfast/api/contract/limits'
import { type Priority, priorities } from '@holdfast/api/contract/names'
import { msg } from '@holdfast/api/contract/node-text'
import { nodeTextSchema, optionalNodeText } from '@holdfast/api/contract/node-text-schema'
import { ackRequestSchema, faultSchema, formatSchema, operations } from '@holdfast/api/contract/operations'
import { matchedRule } from '@holdfast/api/contract/source-rules'
import * as z from 'zod'
import { newId } from '../../../platform/random.ts'
import { digestOf } from '../../../state/alarms/alarm-message.ts'
import type { PersonRecord } from '../../../state/directory.ts'
import { type FormerName, formerDevices, formerKeys } from '../../../upgrade/alarm-keys.ts'
import type { Decision } from '../rules/decide.ts'
import type { Report } from '../rules/report.ts'
import { shortName } from './alarm-text.ts'
import { faultKeys } from './fault-keys.ts'

/** `node`: a heartbeat or an alert. The positions are part of stored message IDs. */
export const protocolNames = ['syslog', 'snmp', 'smtp', 'mqtt', 'webhook', 'ntfy', 'node'] as const
export type ProtocolName = (typeof protocolNames)[number]

const newWordingNote = msg`New wording: a rule matches this text only in part.`

export interface Attachment {
  name: string
  type: string
  /** Used up by the upload. */
  content: Uint8Array
}

/** A device's report, with the facts that its delivery needs. */
export interface Alarm extends Report {
  /** What the device calls its addressees. Where its program is in a channel of such a name, the alarm goes there alone. */
  to?: readonly string[]
  /** Tells devices behind one address apart: a syslog host name, an SNMP agent address, a mail sender or an MQTT client id. */
  device?: string | undefined
  /** One of several subjects of a device, such as an MQTT topic. */
  topic?: string | undefined
  /** Lets the report find an active alarm that has a hashed key. */
  formerName?: FormerName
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

/** A report whose sender names the channel, and waits for the stored message. */
const requestSchema = z.object({
  /** By ID. */
  channel: z.string(),
  /** The message's ID, if the sender has chosen it. */
  id: z.string().optional(),
  /** An `id` in a body, where it may name a device rather than a message. */
  sourceId: z.string().optional(),
  format: formatSchema.optional(),
  reply: z.number().optional(),
  files: z.array(z.string()).optional(),
})
export type PostRequest = z.infer<typeof requestSchema>

const keysSchema = z.object({ key: z.string(), alarmKey: z.string() })

/** The result of the source's rules. */
const termsSchema = z.object({
  ack: ackRequestSchema.optional(),
  /** Absent: a request without a key. */
  alarmKey: z.string().optional(),
  occurrence: z.string().optional(),
  /** With `content`. */
  fault: faultSchema,
  isAlarmSource: z.boolean(),
  rule: matchedRule.optional(),
  /** Only of a device: its hashed keys, which an active alarm may have. */
  former: keysSchema.optional(),
  /** Its other readable keys, which an active alarm may have. */
  spellings: z.array(keysSchema).optional(),
})
export type Terms = z.infer<typeof termsSchema>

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
  nodeText: optionalNodeText,
  /** The node's remarks about the input. Invalid ones must not keep the alarm out. */
  notes: z.array(nodeTextSchema).optional().catch(undefined),
  priority: z.enum(priorities),
  /** Equal for repeats: a hash of the device and the whole content. */
  fingerprint: z.string(),
  /** The key that its all-clear has. */
  key: z.string(),
  /** A `condition` is identified by `key`, and a `fault` by `key` and its text. `attachments` follow a text that is posted already. */
  kind: z.enum(['fault', 'condition', 'all-clear', 'attachments']),
  /** Equal for alarms that differ only in numbers, as those of a flood do. */
  subject: z.string(),
  /** `continues`: it repeats the device's previous input, and may be dropped. */
  run: z.enum(['begins', 'continues']),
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
  terms: termsSchema,
  request: requestSchema.optional(),
  /** A client's own message, which is stored unchanged. `programId` may then be a person's. */
  client: z
    .object({
      frame: operations.send.schema,
      sessionId: z.string().optional(),
      hasNewId: z.boolean().optional(),
    })
    .optional(),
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

/** Names the device, which has its own order, rate limit and spool quota. The requests for 1 channel count as a device. */
export const laneOf = ({
  programId,
  address,
  protocol,
  device,
  kind,
  request,
}: Pick<SpooledAlarm, 'programId' | 'address' | 'protocol' | 'device' | 'kind' | 'request'>): string =>
  `${programId} ${address} ${request?.channel ?? (kind === 'attachments' ? kind : `/${stableName(protocol, device)}`)}`

/** Whether only input with the same key can report its recovery. Otherwise, any other input of the device may. */
export const hasOwnState = ({ protocol, kind }: Pick<SpooledAlarm, 'protocol' | 'kind'>): boolean =>
  protocol === 'mqtt' || kind !== 'fault'

export type Context = Pick<SpooledAlarm, 'address' | 'protocol' | 'programId' | 'at' | 'request'>

/** Monitors with default settings can have the same name, so the address is part of a group's reporter. */
const senderFacts = (
  { reporter, activeS }: Report,
  { ack, fault }: Decision,
  address: string,
): Terms['fault'] => ({
  ...(reporter &&
    (fault.members ?? fault.resolved) && { reporter: hashOf([reporter, address]).slice(0, 11) }),
  ...(ack && activeS !== undefined && { activeS }),
})

/** @param alarm with a text that fits the spool */
export function spooledOf(
  alarm: Alarm,
  decision: Decision,
  context: Context,
  keysSpanTopics: boolean,
): SpooledAlarm {
  const { text, to = [], device = '', id, files, topic, occurrence, formerName } = alarm
  const { address, protocol, request } = context
  const { action, ack, isAlarmSource } = decision
  const { name, scope, whole } = decision.key ?? {}
  const contents = files?.map(({ name, content }) => [
    name,
    createHash('sha256').update(content).digest('hex'),
  ])
  const ownName = stableName(protocol, device)
  const place = {
    ...{ text, topic: keysSpanTopics && name !== undefined ? undefined : topic },
    device: request ? undefined : [...new Set([address, ownName || address])].join(' '),
  }
  const { key, alarmKey } = faultKeys({ ...place, name, topic: scope ?? place.topic })
  const spellings = formerDevices(protocol, address, device, place.device)
    .map((each) => faultKeys({ ...place, device: each, name: whole ?? name }))
    .filter((each) => each.alarmKey !== alarmKey)
  const isEvent = name === undefined && decision.fault.ringAgainMs === undefined
  const isClear = action === 'clear' || decision.endsGroup === true
  // An all-clear without a name would end every event of its device, unless a topic limits it.
  const hasKey = isClear ? name !== undefined || topic !== undefined : !(request && isEvent)
  const priority: Priority = isClear && isAlarmSource && !request ? 'normal' : decision.priority
  const notes = [...(alarm.notes ?? []), ...(decision.fault.newWording ? [newWordingNote] : [])]
  const content = digestOf({ body: text, files: request?.files ?? contents?.flat() }, { occurrence })
  return {
    ...context,
    ...{ id: newId('m'), no: 0, storedIn: [], text, priority, key, run: 'begins' },
    ...(alarm.nodeText && { nodeText: alarm.nodeText }),
    ...(notes.length > 0 && { notes }),
    kind: isClear ? 'all-clear' : name === undefined ? 'fault' : 'condition',
    to: to.map((each) => each.slice(0, 4 * limits.nameLength)),
    device: shortName(device),
    fingerprint: hashOf([
      protocol,
      device,
      text,
      alarm.priority,
      id,
      contents,
      ...(request ? [key, action, occurrence] : []),
    ]),
    subject: hashOf([key, priority, text.replaceAll(/\d+/g, '')]).slice(0, 11),
    ...(alarm.stamp && { stamp: hashOf([alarm.stamp]).slice(0, 11) }),
    terms: {
      ...{ ack, occurrence, isAlarmSource, rule: decision.rule },
      ...(hasKey && { alarmKey: isClear ? key : alarmKey }),
      fault: {
        ...decision.fault,
        ...senderFacts(alarm, decision, address),
        ...(isEvent && hasKey && !isClear && { event: true }),
        content,
      },
      ...(!request && { former: formerKeys([protocol, address, ownName], text, formerName) }),
      ...(spellings.length > 0 && { spellings }),
    },
  }
}
