import type { AlarmReportQuery } from '@holdfast/api/contract/alarm-report'
import { alarmReportLimits } from '@holdfast/api/contract/alarm-report-view'
import { addDays, dateAt, dayOf, startOfDate } from '@holdfast/api/contract/date-text'
import { HoldfastError } from '@holdfast/api/contract/errors'

export interface Period {
  from: string
  to: string
  dates: string[]
  /** The start of each day, followed by the end of the last one. Milliseconds since 1970. */
  boundaries: number[]
}

/** The calendar days of a report. @throws HoldfastError `bad-request` */
export function periodOf({ from, to, days, timeZone }: AlarmReportQuery, now: number): Period {
  if (from !== undefined && days !== undefined)
    throw new HoldfastError('bad-request', 'Give either the first day or the number of days.')
  const last = to ?? dateAt(now, timeZone)
  const first = from ?? addDays(last, 1 - (days ?? alarmReportLimits.defaultDays))
  const length = dayOf(last) - dayOf(first) + 1
  if (length < 1) throw new HoldfastError('bad-request', 'The first day must not be after the last day.')
  if (length > alarmReportLimits.days)
    throw new HoldfastError('bad-request', `Choose a period of at most ${alarmReportLimits.days} days.`)
  const dates = Array.from({ length: length + 1 }, (_, index) => addDays(first, index))
  const boundaries = dates.map((date) => startOfDate(date, timeZone))
  return { from: first, to: last, dates: dates.slice(0, -1), boundaries }
}
