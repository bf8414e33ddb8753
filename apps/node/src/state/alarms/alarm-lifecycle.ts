/** The life cycle of an alarm as a state table. alarm-rules.ts performs its actions. A released row or limit must never change. */
import { type Alarm, type AlarmMessage, isReopened } from './alarm.ts'

export const lifecycleLimits = {
  /** Repeats of a taken alarm are silent for this long. A source that sends no all-clear may mean a new fault. */
  takenMs: 30 * 60_000,
  /** The same if the source names the occurrence, which proves that it is the same fault. */
  takenOccurrenceMs: 24 * 3_600_000,
  /** A fault is flapping if it returns within the length of its deadline, clamped to this range. */
  minFlappingMs: 60_000,
  maxFlappingMs: 10 * 60_000,
  /** From this many open alarms of one sender in one channel on, identical messages without a key are repeats. */
  separateRepeats: 20,
  /** Open alarms of one sender in one channel. Beyond it, the oldest of the lowest priority expires. */
  openAlarms: 5000,
} as const

/** `taken`: acknowledged, but not cleared. `missed`: cleared, but not acknowledged. `ended`: both, or cancelled, or expired. */
export type AlarmState = 'open' | 'taken' | 'missed' | 'ended'

/** `resume` opens a new alarm with the deadline of the previous one. `revise` replaces the text and asks again. */
export type ReportAction = 'count' | 'revise' | 'open' | 'resume'

interface Transitions {
  /** A message with the alarm's key and content. */
  repeat: ReportAction
  /** One with other content or stricter terms. */
  change: ReportAction
  /** One that comes too late to be about the same event. */
  recurrence: ReportAction
  edit: 'revise' | 'ignore'
  /** `settle` closes the alarm if the answers suffice, and reopens it for a request for help. */
  answer: 'settle' | 'record'
  allClear: 'close' | 'record'
  /** Cancellation or expiry. */
  end: 'close' | 'ignore'
}

// biome-ignore format: a table
const lifecycle: Record<AlarmState, Transitions> = {
  open:   { repeat: 'count',  change: 'revise', recurrence: 'revise', edit: 'revise', answer: 'settle', allClear: 'close',  end: 'close' },
  taken:  { repeat: 'count',  change: 'open',   recurrence: 'open',   edit: 'revise', answer: 'settle', allClear: 'record', end: 'ignore' },
  missed: { repeat: 'resume', change: 'resume', recurrence: 'open',   edit: 'ignore', answer: 'record', allClear: 'record', end: 'ignore' },
  ended:  { repeat: 'open',   change: 'open',   recurrence: 'open',   edit: 'ignore', answer: 'record', allClear: 'record', end: 'ignore' },
}

export function stateOf({ closed, taken, clearedAt }: Alarm): AlarmState {
  if (closed === null) return 'open'
  if (closed.reason === 'acknowledged' && clearedAt === null) return 'taken'
  return closed.reason === 'all-clear' && taken === null ? 'missed' : 'ended'
}

/** Only an alarm whose current text someone has acknowledged can be marked as cleared. */
export const isClearable = (alarm: Alarm): boolean =>
  alarm.ack.from === 'any' &&
  alarm.escalates === null &&
  (alarm.closed === null ? isReopened(alarm) : stateOf(alarm) === 'taken')

/**
 * Whether the alarm is shown as uncleared, and may ring again. An alarm that legacy-rules.ts stored ends with its acknowledgement,
 * because no later all-clear is recorded for it. The state machine must keep using `isClearable`, as 0.4.0 does.
 */
export const needsClearing = (alarm: Alarm): boolean =>
  isClearable(alarm) && (alarm.closed === null || alarm.reportedAt !== null)

export const transitionsOf = (alarm: Alarm): Transitions => lifecycle[stateOf(alarm)]

/** The action for a message about the same condition as the alarm. */
export function reportAction(alarm: Alarm, message: AlarmMessage): ReportAction {
  const transitions = transitionsOf(alarm)
  if (isRecurrence(alarm, message)) return transitions.recurrence
  const { priority, ack } = strictestTerms(alarm, message)
  const isUnchanged =
    message.digest === alarm.digest &&
    priority === alarm.priority &&
    ack.withinMs === alarm.ack.withinMs &&
    ack.from === alarm.ack.from &&
    ack.rollCall === alarm.ack.rollCall
  return isUnchanged ? transitions.repeat : transitions.change
}

function isRecurrence(alarm: Alarm, { at, occurrence, isFromPerson }: AlarmMessage): boolean {
  const { takenMs, takenOccurrenceMs, minFlappingMs, maxFlappingMs } = lifecycleLimits
  const { ack, closed, reportedAt, clearedAt } = alarm
  const closedMs = at - (closed?.at ?? at)
  if (stateOf(alarm) === 'missed')
    return closedMs > Math.min(maxFlappingMs, Math.max(minFlappingMs, ack.withinMs))
  if (clearedAt !== null) return true
  if (occurrence !== undefined) return closedMs > takenOccurrenceMs
  // The answers to a drill must not count for a fire, but a panel's steady repeats must not empty the board.
  const isNewCall = ack.from === 'all' && (isFromPerson || at - (reportedAt ?? 0) > ack.withinMs)
  return isNewCall || closedMs > takenMs
}

export function strictestTerms(alarm: Alarm, message: AlarmMessage): Pick<Alarm, 'priority' | 'ack'> {
  const { ack = alarm.ack } = message
  return {
    priority: Math.max(alarm.priority, message.priority),
    ack: {
      withinMs: Math.min(alarm.ack.withinMs, ack.withinMs),
      from: ack.from === 'all' ? 'all' : alarm.ack.from,
      ...((alarm.ack.rollCall || ack.rollCall) && { rollCall: true }),
    },
  }
}
