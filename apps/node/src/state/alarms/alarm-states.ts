/** The 4 states of an alarm, after ISA-18.2, and the effect of a report in each. docs/concepts/ringing.md has the same table. */
import { type AlarmState, isUnacknowledged } from '@holdfast/api/contract/alarm-state'
import { type Alarm, type AlarmMessage, isClearable, isReopened, strictestTerms } from './alarm.ts'
import { hasRestarted, membersOf } from './alarm-members.ts'

export const alarmLimits = {
  /** Open alarms of one sender in one channel. Beyond it, the oldest of the lowest priority expires. */
  openAlarms: 5000,
  /** Of 1 alarm. */
  earlierTexts: 20,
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
  if (closed === null) return clearedAt !== null || fault?.summary ? 'cleared' : 'ringing'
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

function kindOf(alarm: Alarm, message: AlarmMessage): ReportKind {
  const { ack } = strictestTerms(alarm, message)
  const isStricter =
    message.priority > (alarm.fault?.loweredTo ?? alarm.priority) ||
    ack.withinMs < alarm.ack.withinMs ||
    ack.from !== alarm.ack.from ||
    ack.rollCall !== alarm.ack.rollCall
  // A person who asks everyone again wants new answers.
  if (isStricter || (message.isFromPerson && ack.from === 'all')) return 'change'
  const members = membersOf(message)
  const active = new Map(alarm.fault?.members)
  const isReading = message.fault?.readings && members.every(([name, since]) => active.get(name) === since)
  if (message.digest !== alarm.digest && !isReading) return 'change'
  if (hasRestarted(alarm, message)) return 'repeat'
  const isNamed = members.length > 0 && members.every(([, since]) => since !== '')
  const takenMs = Math.max(0, message.at - (alarm.closed?.at ?? message.at))
  return isNamed || takenMs < (message.fault?.ringAgainMs ?? 0) ? 'known' : 'repeat'
}
