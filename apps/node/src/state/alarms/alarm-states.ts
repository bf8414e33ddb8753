/** The 4 states of an alarm, after ISA-18.2, and the effect of a report in each. docs/concepts/ringing.md has the same table. */
import { type AlarmState, isUnacknowledged } from '@holdfast/api/contract/alarm-state'
import { type Alarm, type AlarmMessage, isClearable, isReopened, strictestTerms } from './alarm.ts'
import { hasRestarted, membersOf } from './alarm-members.ts'

export const alarmLimits = {
  /** Open alarms of one sender in one channel. Beyond it, the oldest of the lowest priority expires. */
  openAlarms: 5000,
  /** Of 1 alarm. */
  earlierTexts: 20,
  /** The texts that a source may repeat in turn under 1 key. Fewer than `earlierTexts`, so that an unacknowledged one is still shown. */
  otherTexts: 10,
  /** After a source has been silent for this long, its next report asks everyone again: a drill's answers must not count for a fire. */
  rollCallPauseMs: 3_600_000,
} as const

/**
 * - `count`: the alarm stays as it is, but shows the newest reading.
 * - `revise`: it gets the new text and asks again.
 * - `open`: a new alarm replaces it.
 * - `resume`: the same, with its deadline and its texts.
 */
export type ReportAction = 'count' | 'revise' | 'open' | 'resume'

/** `repeat`: the same report again. `known`: it is also known to be about the same occurrence. `change`: other text or stricter terms. */
type ReportKind = 'known' | 'repeat' | 'change'

// biome-ignore format: a table
const actions: Record<AlarmState, Record<ReportKind, ReportAction>> = {
  ringing: { known: 'count',  repeat: 'count',  change: 'revise' },
  taken:   { known: 'count',  repeat: 'open',   change: 'open' },
  cleared: { known: 'resume', repeat: 'resume', change: 'resume' },
  ended:   { known: 'open',   repeat: 'open',   change: 'open' },
}

/** A closed alarm without a stored state is never `cleared`, or the whole history would ring. */
export function stateOf(alarm: Alarm): AlarmState {
  if (alarm.state !== null) return alarm.state
  if (alarm.closed === null) return 'ringing'
  return alarm.alarmKey !== null && needsClearing(alarm) ? 'taken' : 'ended'
}

/**
 * The state that follows from an alarm's facts. An alarm that has ended stays so until it is opened again.
 * @param mustBeCleared its channel requires "Mark as cleared" also for events
 */
export function nextState(alarm: Alarm, previous: AlarmState, mustBeCleared: boolean): AlarmState {
  const { closed, clearedAt, taken, escalates, fault, alarmKey, reportedAt, ack } = alarm
  if (closed === null) return clearedAt !== null ? 'cleared' : 'ringing'
  if (previous === 'ended' || escalates !== null || fault?.summary) return 'ended'
  if (closed.reason === 'all-clear')
    return taken === null && !isReopened(alarm) && !ack.rollCall ? 'cleared' : 'ended'
  // No all-clear finds a closed alarm without `reportedAt`.
  if (closed.reason !== 'acknowledged' || clearedAt !== null || reportedAt === null) return 'ended'
  const isEvent = alarmKey === null || fault?.event === true
  return !isEvent || (mustBeCleared && ack.from === 'any') ? 'taken' : 'ended'
}

/** Whether a roll call's source has been silent for so long that its next report asks everyone again. */
export const hasPaused = ({ reportedAt }: Alarm, at: number): boolean =>
  at - (reportedAt ?? 0) > alarmLimits.rollCallPauseMs

export const isWaiting = (alarm: Alarm): boolean => isUnacknowledged(stateOf(alarm))

/** A cleared alarm rings once and does not escalate, unless it is latching and therefore still open. */
export const ringsOnce = (alarm: Alarm): boolean =>
  alarm.state === 'cleared' && (alarm.closed !== null || alarm.fault?.summary === true)

/** Whether the alarm is shown as uncleared, and may ring again. */
export function needsClearing(alarm: Alarm): boolean {
  if (alarm.closed === null) return isClearable(alarm)
  return alarm.state === null ? isClearable(alarm) && alarm.reportedAt !== null : alarm.state === 'taken'
}

/** The action for a report about the same fault as the alarm. An open alarm rings, also after the all-clear of a latching fault. */
export const reportAction = (alarm: Alarm, message: AlarmMessage): ReportAction =>
  actions[alarm.closed === null ? 'ringing' : stateOf(alarm)][kindOf(alarm, message)]

/** Whether the priority, or the sender's own severity, is above that of the previous report. */
export const isWorse = ({ fault, priority }: Alarm, message: AlarmMessage): boolean =>
  message.priority > (fault?.loweredTo ?? priority) ||
  (message.fault?.severity ?? 0) > (fault?.severity ?? Infinity)

/** Without a wording, a format's specification says that the text is a reading. */
export const isReadingOf = (alarm: Alarm, { fault }: AlarmMessage): boolean =>
  fault?.readings === true && (fault.wording === undefined || fault.wording === alarm.fault?.wording)

/** Equal for a text and its readings. */
export const textIdOf = ({ fault, digest }: Alarm | AlarmMessage): string | null => fault?.wording ?? digest

/** Whether a source that repeats has returned to one of the fault's previous texts, as a panel does that lists them in turn. */
export const recurs = (alarm: Alarm, message: AlarmMessage): boolean =>
  message.fault?.ringAgainMs !== undefined &&
  !message.fault.begins &&
  alarm.clearedAt === null &&
  (alarm.fault?.otherTexts?.includes(textIdOf(message) ?? '') ?? false)

function kindOf(alarm: Alarm, message: AlarmMessage): ReportKind {
  const { ack } = strictestTerms(alarm, message)
  const isStricter =
    ack.withinMs < alarm.ack.withinMs ||
    ack.from !== alarm.ack.from ||
    ack.rollCall !== alarm.ack.rollCall ||
    ack.eachRole !== alarm.ack.eachRole
  // A person who asks everyone again wants new answers.
  if (isStricter || isWorse(alarm, message) || (message.isFromPerson && ack.from === 'all')) return 'change'
  const members = membersOf(message)
  const active = new Map(alarm.fault?.members)
  const isOldNews =
    (isReadingOf(alarm, message) || recurs(alarm, message)) &&
    members.every(([name, since]) => active.get(name) === since)
  if (message.digest !== alarm.digest && !isOldNews) return 'change'
  // The answers so far were about the previous occurrence.
  if (message.fault?.begins || hasRestarted(alarm, message)) return alarm.taken === null ? 'repeat' : 'change'
  const isNamed = members.length > 0 && members.every(([, since]) => since !== '')
  const takenMs = Math.max(0, message.at - (alarm.closed?.at ?? message.at))
  return isNamed || takenMs < (message.fault?.ringAgainMs ?? 0) ? 'known' : 'repeat'
}
