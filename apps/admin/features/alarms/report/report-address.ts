/** The report's filters are part of its address, so that they survive a reload and can be shared. */
import type { AlarmReportQuery } from '@holdfast/api/contract/alarm-report'
import { alarmReportLimits } from '@holdfast/api/contract/alarm-report-view'
import { isTimeZone, localTimeZone } from '@holdfast/api/contract/time-zone'
import { paths } from '../../../lib/paths.ts'

export const presetDays = [7, 30, 90, 365]

const isDate = (text: string): boolean => /^\d{4}-\d\d-\d\d$/.test(text)

/** An invalid value gets its default. */
export function filtersOf(query: URLSearchParams): AlarmReportQuery {
  const [channel = '', zone = '', first = '', last = '', days] = [
    'conversation',
    'zone',
    'first',
    'last',
    'days',
  ].map((name) => query.get(name) ?? '')
  return {
    ...(channel && { channel }),
    timeZone: zone && isTimeZone(zone) ? zone : localTimeZone(),
    ...(isDate(first) && isDate(last)
      ? { from: first, to: last }
      : { days: presetDays.find((each) => each === Number(days)) ?? alarmReportLimits.defaultDays }),
  }
}

/** The chat's side panels use the names `channel` and `from`. */
export function addressOf({ channel, timeZone, from, to, days }: AlarmReportQuery): string {
  const values = { conversation: channel, zone: timeZone, first: from, last: to, days: days?.toString() }
  const given = Object.entries(values).filter((entry): entry is [string, string] => entry[1] !== undefined)
  return `${paths.alarmReport()}&${new URLSearchParams(given)}`
}
