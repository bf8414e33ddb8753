/**
 * Tells a repeat from a fault that returns. Unlike the message history, it also sees input that is never posted.
 *
 * A recovery has no recognizable form, so other input between 2 identical reports may mean that the fault has returned. A device that
 * repeats standing faults is recognized by its timer instead: their reports keep their interval.
 */
import * as z from 'zod'
import type { Clock } from '../../../platform/clock.ts'
import type { SpooledAlarm } from './alarm.ts'
import type { Journal, Table } from './spool/journal.ts'

export const runLimits = {
  /** An identical alarm after this much silence is a new occurrence. */
  silenceMs: 5 * 60_000,
  /** Devices, topics and conditions that are remembered, and likewise their alarms. */
  scopes: 20_000,
  /** 2 intervals are equal within this time or this fraction, whichever is more. */
  jitterMs: 2000,
  jitterRatio: 0.1,
  /** Shorter intervals are too close to the jitter to prove that a notice between them was no recovery. */
  minProofMs: 10_000,
} as const

type Run = SpooledAlarm['run']

/** Inputs are numbered in the order of their receipt. */
interface Scope {
  latestNo: number
  /** The latest input that was no alarm. */
  noticeNo: number
}

interface Report {
  no: number
  atMs: number
  /** Since the previous identical report; infinite for the first. */
  intervalMs: number
  /** Whether input that was no alarm lay between them. */
  followsNotice: boolean
  run: Run
}

/** A fault that its device was repeating when the node stopped. `at` is the wall-clock time of its latest report. */
const timerSchema = z.object({ at: z.number(), intervalMs: z.number(), isLatest: z.boolean() })

export class Runs {
  readonly #clock: Clock
  /** Keyed like `#reports`. */
  readonly #timers: Table<z.infer<typeof timerSchema>>
  readonly #scopes = new Map<string, Scope>()
  /** The latest of each content, by scope and content. */
  readonly #reports = new Map<string, Report>()
  #inputs = 0

  constructor(clock: Clock, journal: Journal) {
    this.#clock = clock
    this.#timers = journal.table('timer', timerSchema)
  }

  /** Before a shutdown. A recovery may be missed while the node is down, so only proven timers are kept, as after a notice. */
  save(): void {
    for (const key of [...this.#timers.rows.keys()]) this.#timers.set(key, null)
    for (const [key, { no, atMs, intervalMs, run }] of this.#reports) {
      const ageMs = this.#clock.monotonic() - atMs
      if (run === 'begins' || intervalMs < runLimits.minProofMs || ageMs >= runLimits.silenceMs) continue
      const isLatest = this.#scopes.get(key.slice(0, key.indexOf(' ')))?.latestNo === no
      if (isLatest || run === 'periodic')
        this.#timers.set(key, { at: this.#clock.now() - ageMs, intervalMs, isLatest })
    }
  }

  /**
   * Records the latest input of a device, topic or condition.
   * @param isAlarm whether it asks for acknowledgement; other input is a notice
   */
  observe(scopeKey: string, content: string, isAlarm: boolean): Run {
    const [no, atMs, key] = [++this.#inputs, this.#clock.monotonic(), `${scopeKey} ${content}`]
    const [scope, previous] = [this.#scopes.get(scopeKey), this.#reports.get(key)]
    const timer = this.#timers.rows.get(key)
    if (timer) this.#timers.set(key, null)
    const intervalMs = timer ? this.#clock.now() - timer.at : atMs - (previous?.atMs ?? -Infinity)
    const followsNotice = (scope?.noticeNo ?? 0) > (previous?.no ?? 0)
    let run: Run = 'begins'
    if (scope !== undefined && previous !== undefined && intervalMs < runLimits.silenceMs) {
      if (scope.latestNo === previous.no) run = 'continues'
      else if (isAlarm && isPeriodic(previous, intervalMs, followsNotice)) run = 'periodic'
    } else if (timer && isOnTime(timer, intervalMs)) {
      if (timer.isLatest && scope === undefined) run = 'continues'
      else if (isAlarm) run = 'periodic'
    }
    remember(this.#scopes, scopeKey, { latestNo: no, noticeNo: isAlarm ? (scope?.noticeNo ?? 0) : no })
    remember(this.#reports, key, { no, atMs, intervalMs, followsNotice, run })
    return run
  }
}

const isOnTime = (previous: Pick<Report, 'intervalMs'>, intervalMs: number): boolean =>
  Math.abs(intervalMs - previous.intervalMs) <=
  Math.max(runLimits.jitterMs, intervalMs * runLimits.jitterRatio)

/** A notice is the usual form of a recovery, so only a timer that was already proven outlasts one. */
function isPeriodic(previous: Report, intervalMs: number, followsNotice: boolean): boolean {
  if (!isOnTime(previous, intervalMs)) return false
  if (!followsNotice && !previous.followsNotice) return true
  return intervalMs >= runLimits.minProofMs && (previous.run === 'continues' || previous.run === 'periodic')
}

function remember<Value>(map: Map<string, Value>, key: string, value: Value): void {
  map.delete(key)
  const [oldest = ''] = map.set(key, value).keys()
  if (map.size > runLimits.scopes) map.delete(oldest)
}
