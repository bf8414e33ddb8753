/** The rules of maintenance silences. The state machine runs them on a channel's setting, and a site on its queue. */

import { silenceLimits } from '@holdfast/api/contract/duty-limits'
import { isSameKey } from '@holdfast/api/contract/key-case'
import type { MessageData } from '@holdfast/api/contract/message-data'
import { priorities } from '@holdfast/api/contract/names'
import type { OperationFrame } from '@holdfast/api/contract/operations'
import type { Refusal } from '@holdfast/api/contract/permissions/refusal'
import { silenceRefusal } from '@holdfast/api/contract/permissions/sources'
import { managesAlarms } from '../alarm-policy.ts'
import {
  type Alarm,
  type AlarmSource,
  faultKeyOf,
  isUnderKey,
  type Origin,
  senderIdOf,
  subkeySeparator,
} from '../alarms/alarm.ts'
import { canAnswer } from '../alarms/alarm-access.ts'
import { digestOf } from '../alarms/alarm-message.ts'
import { stateOf } from '../alarms/alarm-states.ts'
import { alertSenderId, isAlertSender } from '../built-in-programs.ts'
import type { Participant } from '../conversation.ts'
import type { Directory, PersonRecord } from '../directory.ts'
import { coreSupports } from '../feature-gates.ts'
import type { Operation } from '../operations/codec.ts'
import type { Setting } from '../settings/table.ts'

export type Silence = Setting<'alarms.silences.'>[number]
export type SilenceFields = Pick<
  Extract<OperationFrame, { t: 'silence' }>,
  'source' | 'key' | 'forMs' | 'reason'
>

/** An ended silence is kept this long, so that its faults are reopened even after a downtime. */
export const endedSilenceMs = 3 * 86_400_000
/** The deadline of an urgent message that a silence turns into an alarm. */
const deferredAck = { withinMs: 15 * 60_000, from: 'any' } as const

/** An alarm or a report, as a silence sees it. */
export interface Subject {
  senderId: string
  key: string
  /** Of a group. */
  members?: readonly string[] | undefined
  isRollCall?: boolean | undefined
  priority: number
  /** The sender's own. */
  severity?: number | undefined
}

const membersOf = (members: readonly (readonly [string, string])[] = []): string[] =>
  members.flatMap(([name]) => name || [])

export const subjectOf = (alarm: Alarm): Subject => ({
  senderId: senderIdOf(alarm),
  key: faultKeyOf(alarm),
  members: membersOf(alarm.fault?.members),
  isRollCall: alarm.ack.rollCall,
  priority: alarm.priority,
  severity: alarm.fault?.severity,
})

/** A syslog host and tag, or an MQTT topic. */
const envelope = /^(?:\S+ )?\S+: /

export const matches = (
  { source, exceptSource, key, hasPlainKey, members, isByMember, priority, severity }: Silence,
  subject: Subject,
): boolean =>
  (source === null ? exceptSource !== subject.senderId : source === subject.senderId) &&
  (key === null ||
    isUnderKey(subject.key, key) ||
    (!hasPlainKey && isUnderKey(subject.key, key.replace(envelope, '')))) &&
  (members === undefined || (subject.members ?? []).every((name) => members.includes(name))) &&
  subject.priority <= (priority ?? Infinity) &&
  (subject.severity ?? 0) <= (severity ?? Infinity) &&
  !(isByMember && subject.isRollCall)

/** Whether a user may start and end the silences that are `shelved`. */
export const mayShelve = (directory: Directory, { channel, person }: Participant): boolean =>
  channel.kind !== 'direct' &&
  (managesAlarms(channel, person) ||
    (canAnswer(person) && !directory.settings.get(`alarms.policy.${channel.id}`).forbidsShelving))

/** The reason why a user who may silence equipment may not silence this sender. */
export const sourceSilenceRefusal = (
  directory: Directory,
  person: PersonRecord,
  senderId: string,
): Refusal | null =>
  isAlertSender(directory, senderId) ? silenceRefusal(person, { source: 'alerts' }) : null

export const isShelving = ({ key, forMs }: SilenceFields): boolean =>
  key !== undefined && forMs <= silenceLimits.shelveMs

export interface SilenceContext {
  directory: Directory
  alarms: Pick<AlarmSource, 'latestWithKey' | 'openWithDigest'>
}

/** The silence of a group's key covers the members that are active now, so that it does not hide the next host's fault. Shelving does not cover a higher priority or severity. */
export function scopeOf(
  { directory, alarms }: SilenceContext,
  { channelNo, personNo, data }: Operation,
): Partial<Silence> {
  const fields = data as SilenceFields
  const { source, key } = fields
  const [channel, author] = [directory.channelsByNo.get(channelNo), directory.peopleByNo.get(personNo)]
  if (!channel || !author || key === undefined) return {}
  const isCurrent = coreSupports(directory, 'faultOwners')
  const digest = isCurrent ? /^text:(.+)/.exec(key)?.[1] : undefined
  const named = (origin: Origin) =>
    alarms.latestWithKey(origin, key) ??
    (digest === undefined ? undefined : alarms.openWithDigest(origin, digest))
  const active = directory
    .programs()
    .filter(({ id, no }) => channel.members.has(no) && (source ?? id) === id)
    .flatMap(({ no }) => named({ channelNo, senderNo: no }) ?? [])
    .filter((alarm) => stateOf(alarm) !== 'ended')
  const members = active.flatMap((alarm) => membersOf(alarm.fault?.members))
  const priority = Math.max(...active.map((alarm) => alarm.priority))
  const severities = active.flatMap((alarm) => alarm.fault?.severity ?? [])
  const alerts = alertSenderId(directory)
  return {
    ...(isCurrent && {
      hasPlainKey: true,
      ...(isShelving(fields) && severities.length > 0 && { severity: Math.max(...severities) }),
    }),
    ...(!source && alerts && sourceSilenceRefusal(directory, author, alerts) && { exceptSource: alerts }),
    ...(isShelving(fields) && { shelved: true, ...(active.length > 0 && { priority }) }),
    ...(!managesAlarms(channel, author) && { isByMember: true }),
    ...(members.length > 0 && { members: members.sort() }),
  }
}

/**
 * Applies `silence` or `endSilence`.
 * @param scope the result of `scopeOf` at the operation's place in a site's queue
 * @returns the same list if nothing changes
 */
export function afterSilenceOperation(
  context: SilenceContext,
  silences: Silence[],
  operation: Operation,
  at: number,
  scope?: Partial<Silence>,
): Silence[] {
  const { name, clientId, personNo, data } = operation
  if (name === 'endSilence') {
    const ends = ({ id, until }: Silence) => id === data?.silence && until > at
    return silences.some(ends)
      ? silences.map((each) => (ends(each) ? { ...each, until: at } : each))
      : silences
  }
  const { source = null, key = null, forMs, reason } = data as SilenceFields
  const by = context.directory.peopleByNo.get(personNo)?.id ?? ''
  const active = silences.filter(({ until }) => until > at)
  const ended = silences.filter(({ until }) => until <= at && until > at - endedSilenceMs)
  const hasKey = (each: Silence) =>
    coreSupports(context.directory, 'faultOwners') ? isSameKey(each.key, key) : each.key === key
  const replaced = active.find((each) => each.source === source && hasKey(each) && each.at <= at)
  return [
    ...ended.slice(-silenceLimits.perChannel),
    ...active.filter((each) => each !== replaced),
    {
      id: clientId,
      source,
      key,
      reason: reason.trim(),
      by,
      at: replaced?.at ?? at,
      until: at + forMs,
      ...(scope ?? scopeOf(context, operation)),
    },
  ]
}

/** Ordinary chat is not looked up. */
export const maySilence = ({ name, data }: Operation, sender: PersonRecord): boolean =>
  name === 'send' && (sender.kind !== 'person' || data?.alarmKey !== undefined)

/** Marks a message that is sent during a silence. A program's urgent message becomes an alarm, or it could not ring at the end. */
export function withSilence(
  directory: Directory,
  operation: Operation,
  silences: readonly Silence[],
  at: number,
): Operation {
  const active = silences.filter((each) => each.at <= at && at < each.until)
  const sender = directory.peopleByNo.get(operation.personNo)
  if (active.length === 0 || sender === undefined) return operation
  const data: MessageData = operation.data ?? {}
  const { alarmKey, allClear, ack, fault } = data
  const key = faultKeyOf({ alarmKey, digest: digestOf(operation, data) })
  const members = membersOf(allClear ? fault?.resolved : fault?.members)
  const subject = {
    ...{ senderId: sender.id, key, members, isRollCall: ack?.rollCall },
    ...(allClear ? { priority: 0 } : { priority: operation.priority, severity: fault?.severity }),
  }
  const agreed = coreSupports(directory, 'faultOwners')
    ? active
    : active.filter(
        (each) => each.key === null || `${key}${subkeySeparator}`.startsWith(each.key + subkeySeparator),
      )
  if (!agreed.some((each) => matches(each, subject))) return operation
  const isAlarm = sender.can !== null && !allClear && priorities[operation.priority] === 'urgent'
  return { ...operation, data: { ...(isAlarm && { ack: deferredAck }), ...data, silenced: true } }
}
