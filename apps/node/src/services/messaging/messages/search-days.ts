/** Converts the days of `before:`, `after:` and `on:` to times, in the user's time zone. */

import { dateAt, dateOf, dayOf, parseDate, startOfDate } from '@holdfast/api/contract/date-text'
import { HoldfastError } from '@holdfast/api/contract/errors'
import { msg } from '@holdfast/api/contract/node-text'
import type { SearchQuery } from '@holdfast/api/contract/search-query'

/** Milliseconds since 1970; `since` is inclusive and `until` exclusive. */
export interface TimeRange {
  since?: number
  until?: number
}

/** @throws HoldfastError `bad-request` for an unknown time zone or a range without any day */
export function timeRangeOf(
  { before, after, on }: Pick<SearchQuery, 'before' | 'after' | 'on'>,
  timeZone: string,
  now: number,
): TimeRange {
  if (before.length + after.length + on.length === 0) return {}
  const today = dateAt(now, timeZone)
  const dayIn = (text: string) => dayOf(parseDate(text, today))
  const first = Math.max(...after.map((text) => dayIn(text) + 1), ...on.map(dayIn))
  const end = Math.min(...before.map(dayIn), ...on.map((text) => dayIn(text) + 1))
  if (first >= end)
    throw new HoldfastError(
      'bad-request',
      on.length > 0
        ? msg`No day matches all date filters. Use 1 on: filter, or after: and before: for a range.`
        : msg`No day lies between after: and before:. Both exclude the day that they name.`,
    )
  return {
    ...(Number.isFinite(first) && { since: startOfDate(dateOf(first), timeZone) }),
    ...(Number.isFinite(end) && { until: startOfDate(dateOf(end), timeZone) }),
  }
}
