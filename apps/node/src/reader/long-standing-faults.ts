/** Finds the faults that were active for over 24 hours and at some time in a period. */
import { alarmReportLimits, alarmThresholds } from '@holdfast/api/contract/alarm-report-view'
import type Database from 'better-sqlite3'

export interface StandingFault {
  channelNo: number
  senderNo: number
  seq: number
  since: number
  clearedAt: number | null
  durationMs: number
}

interface FaultRow extends Pick<StandingFault, 'channelNo' | 'senderNo' | 'seq' | 'clearedAt'> {
  id: string
  alarmKey: string | null
  at: number
}

interface Question {
  firstSeqs: ReadonlyMap<number, number>
  start: number
  end: number
  now: number
}

/**
 * The alarms that are active, or were cleared from `start` on. A shorter one is only needed if it may continue an earlier alarm,
 * which has no all-clear or the same one. An unacknowledged event or roll call is not a fault.
 */
const candidatesSql = `
  SELECT id, channelNo, senderNo, seq, alarmKey, at, clearedAt FROM alarm a
   WHERE rowid IN (
           SELECT rowid FROM alarm WHERE state = 'taken' AND channelNo = @channelNo
           UNION ALL SELECT rowid FROM alarm WHERE closeReason IS NULL AND channelNo = @channelNo AND +alarmKey IS NOT NULL AND fault ->> 'event' IS NULL
           UNION ALL SELECT rowid FROM alarm WHERE channelNo = @channelNo AND clearedAt >= @start)
     AND +seq >= @firstSeq AND +escalates IS NULL AND NOT isRollCall AND fault ->> 'summary' IS NULL
     AND (coalesce(clearedAt, @now) - at > @longStandingMs
          OR EXISTS (SELECT 1 FROM alarm WHERE channelNo = a.channelNo AND senderNo = a.senderNo AND clearedAt IS NULL
                        AND alarmKey = a.alarmKey AND rowid <> a.rowid)
          OR EXISTS (SELECT 1 FROM alarm WHERE channelNo = a.channelNo AND senderNo = a.senderNo AND clearedAt = a.clearedAt
                        AND alarmKey = a.alarmKey AND rowid <> a.rowid))
   ORDER BY +seq DESC`

/** The fault's previous alarm, if the given one has replaced it while it was active. */
const predecessorSql = `
  SELECT id, seq, at FROM (SELECT * FROM alarm WHERE channelNo = @channelNo AND senderNo = @senderNo AND alarmKey = @alarmKey
                              AND seq < @seq AND +seq >= @firstSeq ORDER BY seq DESC LIMIT 1) p
   WHERE coalesce(clearedAt, @at + 1) > @at
     AND EXISTS (SELECT 1 FROM alarm_event WHERE alarmId = p.id AND event = 'ended' AND detail ->> 'reason' = 'replaced')`

export function longStandingFaults(
  db: Database.Database,
  { firstSeqs, start, end, now }: Question,
): { count: number; longest: StandingFault[] } {
  const { longStandingMs } = alarmThresholds
  const candidates = db.prepare<object, FaultRow>(candidatesSql)
  const predecessor = db.prepare<object, Pick<FaultRow, 'id' | 'seq' | 'at'>>(predecessorSql)
  const faults: StandingFault[] = []
  for (const [channelNo, firstSeq] of firstSeqs) {
    const continued = new Set<string>()
    for (const latest of candidates.all({ channelNo, firstSeq, start, now, longStandingMs })) {
      if (continued.has(latest.id)) continue
      let since = latest.at
      const before = (alarm: object) => predecessor.get({ ...latest, ...alarm, firstSeq })
      for (let alarm = before(latest); alarm !== undefined; alarm = before(alarm)) {
        continued.add(alarm.id)
        since = alarm.at
      }
      const { senderNo, seq, clearedAt } = latest
      const durationMs = (clearedAt ?? now) - since
      if (durationMs > longStandingMs && since < end)
        faults.push({ channelNo, senderNo, seq, since, clearedAt, durationMs })
    }
  }
  faults.sort((a, b) => b.durationMs - a.durationMs)
  return { count: faults.length, longest: faults.slice(0, alarmReportLimits.listed) }
}
