/** Turns the result of a source's rules into the alarm fields of a message. They depend on the channel's alarms and silences. */

import { alarmId } from '@holdfast/api/contract/alarm-state'
import type { Caller } from '@holdfast/api/contract/calls'
import { isSameKey } from '@holdfast/api/contract/key-case'
import type { MessageData } from '@holdfast/api/contract/message-data'
import { type Priority, priorities } from '@holdfast/api/contract/names'
import { durationValue, msg, type NodeText, timeValue } from '@holdfast/api/contract/node-text'
import type { Clock } from '../../../platform/clock.ts'
import { type AlarmSource, faultKeyOf, type Origin } from '../../../state/alarms/alarm.ts'
import { stateOf } from '../../../state/alarms/alarm-states.ts'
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
const noteAfterMs = 10_000

export const outdatedNote = msg`This all-clear closes no alarm, because the fault may have returned after it.`

export interface FieldContext {
  directory: Directory
  liveAlarms: { readonly overlay: Pick<AlarmSource, 'latestWithKey' | 'openWithDigest' | 'unclearedWithKey'> }
  roster: Pick<Roster, 'silences'>
  alarmAges: Pick<AlarmAges, 'has'>
  clock: Pick<Clock, 'monotonic' | 'now'>
}

export type AlarmFields = Pick<MessageData, 'ack' | 'alarmKey' | 'occurrence' | 'allClear' | 'fault'> & {
  priority: Priority
}

type Channel = Pick<ChannelRecord, 'id' | 'no'>

/** The alarm with the keys that it uses in a channel. They differ from its own while an active alarm has a key of an earlier release. */
export function inChannel<T extends SpooledAlarm>(context: FieldContext, alarm: T, channel: Channel): T {
  const { former, whole, alarmKey } = alarm.terms
  if ((former ?? whole) === undefined || alarmKey === undefined) return alarm
  const origin = originOf(context, alarm, channel)
  const inUse = (keys: FormerKeys | undefined) =>
    keys && formerKeysInUse(context.liveAlarms.overlay, origin, keys, alarm.kind === 'all-clear')
  const keys = inUse(whole) ?? inUse(former)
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
  const { content, ...options } = terms.fault
  const unstored = { id: alarmId({ from: alarm.programId, id: listedId(alarm, channel.id) }), revision: null }
  const isOver =
    occasion.later.some((each) => each.kind === 'all-clear' && isSameKey(each.key, alarm.key)) &&
    alarmAges.has(hearingTimer(unstored))
  const fault = {
    ...options,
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
  const { ack, alarmKey, occurrence, fault } = alarm.terms
  if (alarm.kind === 'all-clear') return !hasUncleared(context, alarm, channel)
  if (ack === undefined) return true
  const { overlay } = context.liveAlarms
  const origin = originOf(context, alarm, channel)
  const latest =
    alarmKey === undefined
      ? overlay.openWithDigest(origin, fault.content ?? '')
      : overlay.latestWithKey(origin, alarmKey)
  // A request has no latest message of its device to compare with.
  if (latest === undefined || (alarm.request && latest.digest !== fault.content)) return false
  if (latest.fault?.summary) return silencesOf(context, alarm, channel).length > 0
  return (
    latest.closed === null || (stateOf(latest) === 'taken' && (fault.ringAgainMs ?? occurrence) !== undefined)
  )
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
