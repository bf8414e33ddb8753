/** Turns the result of a source's rules into the alarm fields of a message. They depend on the channel's alarms and silences. */

import { alarmId } from '@holdfast/api/contract/alarm-state'
import type { Caller } from '@holdfast/api/contract/calls'
import { isSameKey } from '@holdfast/api/contract/key-case'
import type { MessageData } from '@holdfast/api/contract/message-data'
import { type Priority, priorities } from '@holdfast/api/contract/names'
import { durationValue, msg, type NodeText, timeValue } from '@holdfast/api/contract/node-text'
import type { Clock } from '../../../platform/clock.ts'
import {
  type AlarmMessage,
  type AlarmSource,
  faultKeyOf,
  isUnderKey,
  type Origin,
} from '../../../state/alarms/alarm.ts'
import { matchOf } from '../../../state/alarms/alarm-match.ts'
import { recurs, stateOf } from '../../../state/alarms/alarm-states.ts'
import type { ChannelRecord, Directory } from '../../../state/directory.ts'
import { matches } from '../../../state/duty/silences.ts'
import { deviceSession } from '../../../state/newest-token.ts'
import { type FormerKeys, formerKeysInUse } from '../../../upgrade/alarm-keys.ts'
import type { Roster } from '../duty/roster.ts'
import type { AlarmAges } from '../runtime/alarm-ages.ts'
import { hearingTimer } from '../runtime/routing/hearing.ts'
import { hashOf, type Received, type SpooledAlarm } from './alarm.ts'
import { utcTime } from './alarm-text.ts'
import { listedId } from './spool/unstored-list.ts'

/** An alarm that has waited this long shows its time of receipt. */
export const noteAfterMs = 10_000

export const outdatedNote = msg`This all-clear closes no alarm, because the fault may have returned after it.`

export interface FieldContext {
  directory: Directory
  liveAlarms: {
    readonly overlay: Pick<
      AlarmSource,
      'latestWithKey' | 'openWithDigest' | 'openCollector' | 'unclearedWithKey'
    >
  }
  roster: Pick<Roster, 'silences'>
  alarmAges: Pick<AlarmAges, 'has'>
  clock: Pick<Clock, 'monotonic' | 'now'>
  /** The monotonic time since which this node receives input. */
  listeningSince: number
}

export type AlarmFields = Pick<MessageData, 'ack' | 'alarmKey' | 'occurrence' | 'allClear' | 'fault'> & {
  priority: Priority
}

type Channel = Pick<ChannelRecord, 'id' | 'no'>

/** The alarm with the terms that depend on a channel's alarms. */
export function inChannel<T extends SpooledAlarm>(context: FieldContext, received: T, channel: Channel): T {
  const alarm = withKeysInUse(context, received, channel)
  if (!followsGap(context, alarm, channel)) return alarm
  return { ...alarm, terms: { ...alarm.terms, fault: { ...alarm.terms.fault, begins: true } } }
}

/** Whether the fault was last reported before this node started, so that its all-clear and its return may both have been missed. */
function followsGap(context: FieldContext, alarm: SpooledAlarm, channel: Channel): boolean {
  const { clock, listeningSince, liveAlarms } = context
  const { ack, alarmKey, occurrence, fault } = alarm.terms
  // The node observes its own faults, and a sender that names the occurrence says itself whether it is new.
  const isNamed = occurrence !== undefined || fault.members?.some(([, since]) => since !== '')
  if (ack === undefined || alarm.protocol === 'node' || isNamed) return false
  const since = clock.now() - (clock.monotonic() - listeningSince)
  const origin = originOf(context, alarm, channel)
  const latest =
    (ack.rollCall && liveAlarms.overlay.openCollector(origin, 'roll-call')) ||
    (alarmKey !== undefined &&
      fault.ringAgainMs !== undefined &&
      liveAlarms.overlay.latestWithKey(origin, alarmKey))
  if (!latest || stateOf(latest) === 'ended') return false
  return (latest.reportedAt ?? since) < since && since <= alarm.at
}

/** The keys differ from the alarm's own while an active alarm has a key of an earlier release. */
function withKeysInUse<T extends SpooledAlarm>(context: FieldContext, alarm: T, channel: Channel): T {
  const { former, spellings = [], alarmKey } = alarm.terms
  if ((former ?? spellings[0]) === undefined || alarmKey === undefined) return alarm
  const origin = originOf(context, alarm, channel)
  const inUse = (keys: FormerKeys | undefined) =>
    keys && formerKeysInUse(context.liveAlarms.overlay, origin, keys, alarm.kind === 'all-clear')
  const keys = [...spellings, former].map(inUse).find(Boolean)
  return keys ? { ...alarm, key: keys.key, terms: { ...alarm.terms, alarmKey: keys.alarmKey } } : alarm
}

export interface Occasion {
  /** The message's ID. */
  id: string
  /** The alarms that wait behind it in the spool. */
  later: readonly SpooledAlarm[]
  /** The message has only the report's text. */
  isPlain: boolean
  /** It is an all-clear, and an open fault may be newer. */
  isOutdated?: boolean | undefined
}

/** @param alarm from `inChannel` */
export function alarmFields(
  context: FieldContext,
  alarm: SpooledAlarm,
  channel: Channel,
  occasion: Occasion,
): AlarmFields {
  const { alarmAges } = context
  const { priority, kind, terms } = alarm
  const { ack, alarmKey, isAlarmSource } = terms
  const { content, delayMs: _, ...options } = terms.fault
  const delayMs = remainingDelayMs(alarm, occasion.later, context.clock.now())
  const unstored = { id: alarmId({ from: alarm.programId, id: listedId(alarm, channel.id) }), revision: null }
  const isOver =
    occasion.later.some((each) => isAllClearOf(each, alarm)) && alarmAges.has(hearingTimer(unstored))
  const fault = {
    ...options,
    ...(delayMs !== undefined && { delayMs }),
    ...(!occasion.isPlain && { content }),
    ...(ack && isOver && { isOver: true as const }),
  }
  const keyed = {
    priority,
    ...(alarmKey && { alarmKey }),
    ...(Object.keys(fault).length > 0 && { fault }),
  }
  if (kind === 'all-clear') {
    const isExpected = alarmKey !== undefined && (isAlarmSource || hasUncleared(context, alarm, channel))
    const named = terms.occurrence && { occurrence: terms.occurrence }
    return isExpected && !occasion.isOutdated ? { ...keyed, ...named, allClear: true } : { priority }
  }
  if (ack === undefined) {
    // Only a silence needs the key of a message that asks for nothing, and a parameter named `key` may be a credential.
    const isNeeded = silencesOf(context, alarm, channel).some(
      ({ key }) => key !== null || priority === 'urgent',
    )
    return isNeeded ? keyed : { priority }
  }
  if (alarm.request) return { ...keyed, ack, ...(terms.occurrence && { occurrence: terms.occurrence }) }
  // The node's own occurrence proves nothing about the fault, so the states must not read it.
  const unnamed = { ...fault, content, members: [] }
  return { ...keyed, fault: unnamed, ack, occurrence: occurrenceOf(context, alarm, channel, occasion.id) }
}

/** The time in the spool counts towards a delay, unless the fault has cleared in time. Undefined: the alarm rings now. */
function remainingDelayMs(
  { at, key, terms }: SpooledAlarm,
  later: readonly SpooledAlarm[],
  now: number,
): number | undefined {
  const { delayMs } = terms.fault
  if (delayMs === undefined) return undefined
  const allClear = later.find((each) => each.kind === 'all-clear' && isUnderKey(key, each.key))
  if (allClear !== undefined) return allClear.at - at < delayMs ? delayMs : undefined
  const remainingMs = delayMs - 1000 * Math.floor(Math.max(0, now - at) / 1000)
  return remainingMs >= 1000 ? remainingMs : undefined
}

/** The all-clear of a group may come from another monitor, so it must name every member. */
function isAllClearOf({ kind, key, terms }: SpooledAlarm, alarm: SpooledAlarm): boolean {
  const resolved = terms.fault.resolved && new Map(terms.fault.resolved)
  const { members = [] } = alarm.terms.fault
  return (
    kind === 'all-clear' &&
    isSameKey(key, alarm.key) &&
    members.every(([name]) => resolved?.has(name) ?? true)
  )
}

/** A device names no occurrence, but programs that read its messages expect one. It stands for the message that opened the alarm. */
function occurrenceOf(
  context: FieldContext,
  alarm: SpooledAlarm,
  channel: Channel,
  messageId: string,
): string {
  const { alarmKey = '', fault } = alarm.terms
  const latest = context.liveAlarms.overlay.latestWithKey(originOf(context, alarm, channel), alarmKey)
  const continues = latest && (latest.closed === null || (stateOf(latest) === 'taken' && fault.ringAgainMs))
  return hashOf([continues ? latest.id.slice(latest.id.indexOf(' ') + 1) : messageId]).slice(0, 16)
}

/** Whether the same report again would change nothing that people see or hear, so that it need not be stored. */
export function changesNothing(context: FieldContext, received: SpooledAlarm, channel: Channel): boolean {
  const alarm = inChannel(context, received, channel)
  if (alarm.kind === 'all-clear') return !hasUncleared(context, alarm, channel)
  if (alarm.terms.ack === undefined) return true
  const { priority, ...fields } = alarmFields(context, alarm, channel, { id: '', later: [], isPlain: false })
  const message: AlarmMessage = {
    ...{ ...fields, ...originOf(context, alarm, channel), id: '', clientId: '', seq: 0, position: 0 },
    ...{ at: alarm.at, priority: priorities.indexOf(priority), digest: fields.fault?.content ?? '' },
    ...{ isFromPerson: false, isSilenced: silencesOf(context, alarm, channel).length > 0 },
  }
  const match = matchOf(context.liveAlarms.overlay, message)
  if (match === undefined) return false
  const { digest, fault, ack, clearedAt, closed } = match.alarm
  if (fault?.summary) return digest === message.digest
  const isShown =
    digest === message.digest || (closed === null && (ack.rollCall === true || recurs(match.alarm, message)))
  return match.action === 'count' && clearedAt === null && isShown && !message.fault?.begins
}

/** The active silences that cover the alarm. */
function silencesOf(
  { roster, clock }: FieldContext,
  { programId, terms, priority }: SpooledAlarm,
  channel: Channel,
) {
  const { alarmKey, fault, ack } = terms
  const subject = {
    senderId: programId,
    key: faultKeyOf({ alarmKey, digest: fault.content ?? null }),
    members: fault.members?.map(([name]) => name),
    isRollCall: ack?.rollCall,
    priority: priorities.indexOf(priority),
    severity: fault.severity,
  }
  return roster.silences(channel.id).filter((each) => each.until > clock.now() && matches(each, subject))
}

const hasUncleared = (context: FieldContext, alarm: SpooledAlarm, channel: Channel): boolean =>
  alarm.terms.alarmKey !== undefined &&
  context.liveAlarms.overlay
    .unclearedWithKey(originOf(context, alarm, channel), alarm.terms.alarmKey)
    .some((each) => stateOf(each) !== 'ended')

const originOf = ({ directory }: FieldContext, { programId }: SpooledAlarm, { no }: Channel): Origin => ({
  channelNo: no,
  senderNo: directory.people.get(programId)?.no ?? 0,
})

export function delayNotes({ at, receivedAt }: Received, clock: FieldContext['clock']): NodeText[] {
  const waitedMs = clock.monotonic() - receivedAt
  if (waitedMs < noteAfterMs) return []
  const [unitMs, unit] = waitedMs < 120_000 ? [1000, 's'] : [60_000, 'min']
  const count = Math.round(waitedMs / unitMs)
  const delay = durationValue(count * unitMs, `${count} ${unit}`)
  return [msg`Received ${timeValue(at, utcTime(at))}, delayed by ${delay}.`]
}

export const callerOf = ({ program, address }: Pick<Received, 'program' | 'address'>): Caller => ({
  sessionId: deviceSession,
  personId: program.id,
  name: program.name,
  displayName: program.displayName,
  role: program.role,
  deviceId: null,
  remote: address,
})
