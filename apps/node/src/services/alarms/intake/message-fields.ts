/** Turns the result of a source's rules into the alarm fields of a message. They depend on the channel's alarms and silences. */

import { alarmId } from '@holdfast/api/contract/alarm-state'
import type { Caller } from '@holdfast/api/contract/calls'
import type { MessageData } from '@holdfast/api/contract/message-data'
import { type Priority, priorities } from '@holdfast/api/contract/names'
import { durationValue, msg, type NodeText, timeValue } from '@holdfast/api/contract/node-text'
import type { Clock } from '../../../platform/clock.ts'
import { type AlarmSource, faultKeyOf, type Origin } from '../../../state/alarms/alarm.ts'
import { stateOf } from '../../../state/alarms/alarm-states.ts'
import type { ChannelRecord, Directory } from '../../../state/directory.ts'
import { matches } from '../../../state/duty/silences.ts'
import { deviceSession } from '../../../state/newest-token.ts'
import type { Roster } from '../duty/roster.ts'
import type { AlarmAges } from '../runtime/alarm-ages.ts'
import { hearingTimer } from '../runtime/routing/hearing.ts'
import { hashOf, type Received, type SpooledAlarm, type Terms } from './alarm.ts'
import { utcTime } from './alarm-text.ts'
import { extendedKey } from './former-keys.ts'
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
type Ruled = SpooledAlarm & { terms: Terms }

/** A record that 0.4.0 has spooled gets its terms from the source's alarm rule, as it would have there. */
export function withTerms<T extends SpooledAlarm>(
  { settings }: Pick<Directory, 'settings'>,
  alarm: T,
): T & Ruled {
  if (alarm.terms !== undefined) return alarm as T & Ruled
  const { programId, kind, key, text, priority } = alarm
  const rule = settings.get(`alarms.rule.${programId}`)
  const isFault = kind === 'fault' || kind === 'condition'
  const rings = rule && isFault && priorities.indexOf(priority) >= priorities.indexOf(rule.minPriority)
  const former = { key, alarmKey: kind === 'fault' ? extendedKey(key, text) : key }
  const terms: Terms = {
    ...(rings && { ack: rule.ack }),
    ...(kind !== 'attachments' && { alarmKey: former.alarmKey, former }),
    fault: kind === 'fault' ? { event: true } : {},
    isAlarmSource: rule !== null,
  }
  return { ...alarm, terms, priority: rings ? 'urgent' : priority }
}

/** The alarm with the keys that it uses in a channel: those of an earlier release while a node runs it, or while its alarm is active. */
export function inChannel<T extends SpooledAlarm>(
  context: FieldContext,
  received: T,
  channel: Channel,
): T & Ruled {
  const { directory, liveAlarms } = context
  const alarm = withTerms(directory, received)
  const { former, alarmKey } = alarm.terms
  if (former === undefined || alarmKey === undefined) return alarm
  const isClear = alarm.kind === 'all-clear'
  const origin = originOf(context, alarm, channel)
  const isInUse = liveAlarms.overlay
    .unclearedWithKey(origin, isClear ? former.key : former.alarmKey)
    .some((each) => stateOf(each) !== 'ended')
  if (!isInUse) return alarm
  return {
    ...alarm,
    key: former.key,
    terms: { ...alarm.terms, alarmKey: isClear ? former.key : former.alarmKey },
  }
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
  alarm: Ruled,
  channel: Channel,
  occasion: Occasion,
): AlarmFields {
  const { alarmAges } = context
  const { priority, kind, terms } = alarm
  const { ack, alarmKey, isAlarmSource } = terms
  const { content, ...options } = terms.fault
  const unstored = { id: alarmId({ from: alarm.programId, id: listedId(alarm, channel.id) }), revision: null }
  const isOver =
    occasion.later.some((each) => each.kind === 'all-clear' && each.key === alarm.key) &&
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
  if (terms.former === undefined)
    return { ...keyed, ack, ...(terms.occurrence && { occurrence: terms.occurrence }) }
  // The node's own occurrence proves nothing about the fault, so the states must not read it.
  const unnamed = { fault: { ...fault, content, members: [] } }
  return { ...keyed, ...unnamed, ack, occurrence: occurrenceOf(context, alarm, channel, occasion.id) }
}

/** A device names no occurrence, but programs and the rules of 0.4.0 expect one. It stands for the message that opened the alarm. */
function occurrenceOf(context: FieldContext, alarm: Ruled, channel: Channel, messageId: string): string {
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
  { programId, terms, priority }: Ruled,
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

const hasUncleared = (context: FieldContext, alarm: Ruled, channel: Channel): boolean =>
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
