/** The report handling of 0.4.0. It applies while any core node runs that version, and must never change: nodes would diverge. */
import {
  type Alarm,
  type AlarmEdit,
  type AlarmMessage,
  isAnswerable,
  type Rules,
  strictestTerms,
  timerOf,
} from '../alarm.ts'
import { AlarmActions } from '../alarm-actions.ts'

const windows = {
  /** Repeats of a taken alarm are silent for this long. */
  takenMs: 30 * 60_000,
  /** The same if the source names the occurrence. */
  takenOccurrenceMs: 24 * 3_600_000,
  /** A fault is flapping if it returns within the length of its deadline, clamped to this range. */
  minFlappingMs: 60_000,
  maxFlappingMs: 10 * 60_000,
} as const
/** From this many open alarms of one sender in one channel on, identical messages without a key are repeats. */
const separateRepeats = 20

/** `missed`: cleared, but not acknowledged. */
type State = 'open' | 'taken' | 'missed' | 'ended'
type Action = 'count' | 'revise' | 'open' | 'resume'

// biome-ignore format: a table
const actions: Record<State, Record<'repeat' | 'change' | 'recurrence', Action>> = {
  open:   { repeat: 'count',  change: 'revise', recurrence: 'revise' },
  taken:  { repeat: 'count',  change: 'open',   recurrence: 'open' },
  missed: { repeat: 'resume', change: 'resume', recurrence: 'open' },
  ended:  { repeat: 'open',   change: 'open',   recurrence: 'open' },
}

export function stateIn040({ closed, taken, clearedAt }: Alarm): State {
  if (closed === null) return 'open'
  if (closed.reason === 'acknowledged' && clearedAt === null) return 'taken'
  return closed.reason === 'all-clear' && taken === null ? 'missed' : 'ended'
}

export class Rules040 extends AlarmActions {
  joinData(message: AlarmMessage): ReturnType<Rules['joinData']> {
    const match = this.#match(message)
    if (match?.action !== 'count' && match?.action !== 'revise') return undefined
    const { alarm, action } = match
    const isSilent = action === 'count' && alarm.taken !== null && message.ack !== undefined
    return { joins: alarm.seq, ...(isSilent && { repeats: true }) }
  }

  post(message: AlarmMessage): string | undefined {
    const { ack, at, digest, position, clientId } = message
    if (message.allClear) {
      for (const alarm of this.clearedBy(message))
        this.recordAllClear(alarm, message, alarm.closed === null && this.endsAtAllClear(alarm))
      return undefined
    }
    const match = this.#match(message)
    if (match === undefined || match.action === 'open') return ack && this.open(message, ack, {})
    const { alarm, action } = match
    if (action === 'resume') return ack && this.open(message, ack, { timer: timerOf(alarm) })
    const counted = { grouped: alarm.grouped + 1, reportedAt: Math.max(at, alarm.reportedAt ?? 0) }
    if (action === 'count') {
      if (alarm.closed === null) this.addRecipients(alarm)
      this.update({ ...alarm, ...counted }, 'grouped')
    } else {
      const changes = { ...counted, ...strictestTerms(alarm, message), digest, clearedAt: null }
      this.revise(alarm, { clientId, position, textSeq: position, at }, changes)
    }
    return alarm.id
  }

  edit(id: string, edit: AlarmEdit): void {
    const alarm = this.store.get(id)
    if (alarm !== undefined && isAnswerable(alarm)) this.revise(alarm, edit, { digest: null })
  }

  protected stateFor(): null {
    return null
  }

  #match(message: AlarmMessage): { alarm: Alarm; action: Action } | undefined {
    const { alarmKey, allClear, escalates, digest } = message
    if (allClear || escalates) return undefined
    const { store } = this
    const alarm =
      alarmKey === undefined ? store.openWithDigest(message, digest) : store.latestWithKey(message, alarmKey)
    if (alarm === undefined || alarm.isMixed) return undefined
    if (alarmKey === undefined && store.countOpen(message) < separateRepeats) return undefined
    return { alarm, action: actions[stateIn040(alarm)][kindOf(alarm, message)] }
  }
}

function kindOf(alarm: Alarm, message: AlarmMessage): 'repeat' | 'change' | 'recurrence' {
  if (isRecurrence(alarm, message)) return 'recurrence'
  const { priority, ack } = strictestTerms(alarm, message)
  const isUnchanged =
    message.digest === alarm.digest &&
    priority === alarm.priority &&
    ack.withinMs === alarm.ack.withinMs &&
    ack.from === alarm.ack.from &&
    ack.rollCall === alarm.ack.rollCall
  return isUnchanged ? 'repeat' : 'change'
}

function isRecurrence(alarm: Alarm, { at, occurrence, isFromPerson }: AlarmMessage): boolean {
  const { takenMs, takenOccurrenceMs, minFlappingMs, maxFlappingMs } = windows
  const { ack, closed, reportedAt, clearedAt } = alarm
  const closedMs = at - (closed?.at ?? at)
  if (stateIn040(alarm) === 'missed')
    return closedMs > Math.min(maxFlappingMs, Math.max(minFlappingMs, ack.withinMs))
  if (clearedAt !== null) return true
  if (occurrence !== undefined) return closedMs > takenOccurrenceMs
  // The answers to a drill must not count for a fire, but a panel's steady repeats must not empty the board.
  const isNewCall = ack.from === 'all' && (isFromPerson || at - (reportedAt ?? 0) > ack.withinMs)
  return isNewCall || closedMs > takenMs
}
