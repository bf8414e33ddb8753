/** Counts alarms by day and by sender, for services/alarms/report. */
import { type AlarmFigures, alarmReportLimits } from '@holdfast/api/contract/alarm-report-view'
import type Database from 'better-sqlite3'
import type { Alarm } from '../state/alarms/alarm.ts'
import { floodsOf } from './alarm-floods.ts'
import { AlarmTally } from './alarm-tally.ts'
import { longStandingFaults } from './long-standing-faults.ts'

export interface AlarmStatisticsQuestion {
  /** The first readable sequence, by channel number. */
  firstSeqs: ReadonlyMap<number, number>
  /** The start of each day, followed by the end of the last one. Milliseconds since 1970. */
  boundaries: readonly number[]
  /** The alarms that an edge node's queue has opened or changed, in any channel. They replace the stored rows. */
  queued: readonly Alarm[]
  maxAlarms: number
  now: number
}

export interface AlarmStatistics {
  total: AlarmFigures
  days: AlarmFigures[]
  sources: (AlarmFigures & { senderNo: number })[]
  floods: ReturnType<typeof floodsOf>
  longStanding: ReturnType<typeof longStandingFaults>
}

type Counted = [
  at: number,
  senderNo: number,
  repeats: number,
  ackMs: number | null,
  escalated: number,
  silenced: number | null,
  priority: number,
]

/**
 * `step` is reset when an alarm asks again, and copies can be missing because of their channel's retention or replication.
 * Either one therefore counts as an escalation. Without steps, only the timeline shows that an alarm went beyond the people on duty.
 *
 * The time to acknowledge starts at the receipt, which precedes `at` if the report waited in a spool.
 *
 * `rowid IN` visits the rows in storage order. A join would read each page of the table once per channel.
 */
const storedSql = `
  SELECT a.at, a.senderNo, a.grouped,
         coalesce(a.firstTakenAt, a.takenAt) - iif(
           a.id IN (SELECT alarmId FROM alarm_event INDEXED BY alarm_event_spooled WHERE event = 'spooled' AND lastAt >= 0),
           (SELECT min(a.at, min(spans ->> '$[0][0]')) FROM alarm_event WHERE alarmId = a.id AND event = 'spooled'), a.at),
         a.step > 0 OR EXISTS (SELECT 1 FROM alarm WHERE escalates = a.id)
           OR EXISTS (SELECT 1 FROM alarm_event WHERE alarmId = a.id AND event IN ('escalation-requested', 'fallback')
                         AND (event <> 'fallback' OR detail ->> 'reason' IN ('overdue', 'escalated', 'unreachable', 'not-received')))
           OR a.id IN (SELECT value FROM json_each(@escalated)), a.wasSilenced, a.priority
    FROM alarm a NOT INDEXED
   WHERE a.rowid IN (
           SELECT i.rowid FROM json_each(@firstSeqs) c CROSS JOIN alarm i INDEXED BY alarm_channelNo_at_seq_idx
            WHERE i.channelNo = CAST(c.key AS INTEGER) AND i.at >= @start AND i.at < @end AND i.seq >= c.value)
     AND a.escalates IS NULL AND a.id NOT IN (SELECT value FROM json_each(@replaced))`

/** @returns null if the period has more than `maxAlarms` alarms */
export function alarmStatistics(
  db: Database.Database,
  question: AlarmStatisticsQuestion,
): AlarmStatistics | null {
  const { boundaries, maxAlarms, firstSeqs, now } = question
  const [start = 0, end = 0] = [boundaries[0], boundaries.at(-1)]
  const rangAt: number[] = []
  const total = new AlarmTally()
  const days = boundaries.slice(1).map(() => new AlarmTally())
  const sources = new Map<number, AlarmTally>()
  for (const [at, senderNo, repeats, ackMs, escalated, silenced, priority] of readableAlarms(db, question)) {
    if (total.alarms === maxAlarms) return null
    if (!sources.has(senderNo)) sources.set(senderNo, new AlarmTally())
    for (const tally of [total, days[dayIndex(boundaries, at)], sources.get(senderNo)])
      tally?.add(priority, repeats, ackMs, escalated === 1, silenced === 1)
    if (silenced !== 1) rangAt.push(at)
  }
  return {
    total: total.figures(),
    days: days.map((day) => day.figures()),
    sources: [...sources]
      .sort(([aNo, a], [bNo, b]) => b.alarms - a.alarms || b.repeats - a.repeats || aNo - bNo)
      .slice(0, alarmReportLimits.sources)
      .map(([senderNo, tally]) => ({ senderNo, ...tally.figures() })),
    floods: floodsOf(rangAt),
    longStanding: longStandingFaults(db, { firstSeqs, start, end, now }),
  }
}

function* readableAlarms(
  db: Database.Database,
  { firstSeqs, boundaries, queued }: AlarmStatisticsQuestion,
): Generator<Counted> {
  const [start = 0, end = 0] = [boundaries[0], boundaries.at(-1)]
  const escalated = new Set(queued.flatMap(({ escalates }) => escalates ?? []))
  yield* db
    .prepare<object, Counted>(storedSql)
    .raw()
    .iterate({
      start,
      end,
      firstSeqs: JSON.stringify(Object.fromEntries(firstSeqs)),
      escalated: JSON.stringify([...escalated]),
      replaced: JSON.stringify(queued.map(({ id }) => id)),
    })
  const storedCopy = db.prepare('SELECT 1 FROM alarm WHERE escalates = ?')
  for (const alarm of queued) {
    const { id, seq, at } = alarm
    const firstSeq = firstSeqs.get(alarm.channelNo)
    const isReadable = firstSeq !== undefined && (seq === 0 || seq >= firstSeq)
    if (!isReadable || alarm.escalates !== null || at < start || at >= end) continue
    const isEscalated =
      alarm.step > 0 || Boolean(alarm.escalatedEarly) || escalated.has(id) || storedCopy.get(id) !== undefined
    const takenAt = alarm.firstTakenAt ?? alarm.taken?.at
    yield [
      at,
      alarm.senderNo,
      alarm.grouped,
      takenAt === undefined ? null : takenAt - at,
      Number(isEscalated),
      Number(alarm.wasSilenced),
      alarm.priority,
    ]
  }
}

/** A binary search, because days differ in length. */
function dayIndex(boundaries: readonly number[], at: number): number {
  let [low, high] = [0, boundaries.length - 1]
  while (high - low > 1) {
    const middle = (low + high) >> 1
    if (boundaries[middle]! <= at) low = middle
    else high = middle
  }
  return low
}
