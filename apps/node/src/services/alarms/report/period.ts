import type { AlarmReportQuery } from '@holdfast/api/contract/alarm-report'
import { alarmReportLimits } from '@holdfast/api/contract/alarm-report-view'
import { HoldfastError } from '@holdfast/api/contract/errors'
import { Temporal } from 'temporal-polyfill'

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
  // Intl, which validated the name, accepts aliases that Temporal rejects.
  const zone = new Intl.DateTimeFormat('en', { timeZone }).resolvedOptions().timeZone
  const last = Temporal.PlainDate.from(
    to ?? Temporal.Instant.fromEpochMilliseconds(Math.floor(now)).toZonedDateTimeISO(zone),
  )
  const first = Temporal.PlainDate.from(
    from ?? last.subtract({ days: (days ?? alarmReportLimits.defaultDays) - 1 }),
  )
  const length = first.until(last).days + 1
  if (length < 1) throw new HoldfastError('bad-request', 'The first day must not be after the last day.')
  if (length > alarmReportLimits.days)
    throw new HoldfastError('bad-request', `Choose a period of at most ${alarmReportLimits.days} days.`)
  const dates = Array.from({ length: length + 1 }, (_, index) => first.add({ days: index }))
  return {
    from: first.toString(),
    to: last.toString(),
    dates: dates.slice(0, -1).map(String),
    boundaries: dates.map((date) => date.toZonedDateTime(zone).epochMilliseconds),
  }
}
