/** Formats times in a role's time zone, by default the browser's. A date is `YYYY-MM-DD`. */

import { dateAt, wallTimeText } from '@holdfast/api/contract/date-text'
import { localTimeZone } from '@holdfast/api/contract/time-zone'
import { i18n } from '../../lib/i18n.ts'

export const dayMs = 86_400_000

const formats = new Map<string, Intl.DateTimeFormat>()

function formatOf(options: Intl.DateTimeFormatOptions, locale = i18n.locale): Intl.DateTimeFormat {
  const key = JSON.stringify([locale, options])
  const format = formats.get(key) ?? new Intl.DateTimeFormat(locale, options)
  formats.set(key, format)
  return format
}

const day = { weekday: 'short', day: 'numeric', month: 'short' } as const

export const zonedTime = (at: number, timeZone?: string): string =>
  formatOf({ timeStyle: 'short', timeZone }).format(at)
export const zonedDay = (at: number, timeZone?: string): string => formatOf({ ...day, timeZone }).format(at)
export const zonedDateTime = (at: number, timeZone?: string): string =>
  `${zonedDay(at, timeZone)}, ${zonedTime(at, timeZone)}`
export const dateTitle = (date: string): string => zonedDay(Date.parse(date), 'UTC')
export const datesTitle = (first: string, last: string): string =>
  formatOf({ dateStyle: 'medium', timeZone: 'UTC' }).formatRange(Date.parse(first), Date.parse(last))
export const monthTitle = (date: string): string =>
  formatOf({ month: 'long', year: 'numeric', timeZone: 'UTC' }).format(Date.parse(date))

/** @param index 0 for Monday, as 1 January 2024 was */
export const weekdayTitle = (index: number): string =>
  formatOf({ weekday: 'short', timeZone: 'UTC' }).format(Date.UTC(2024, 0, 1 + index))

/** The value of a `datetime-local` field. */
export const localDateTime = (at: number, timeZone = localTimeZone()): string =>
  wallTimeText(at, timeZone).replace(' ', 'T')

export const localDate = (at: number, timeZone = localTimeZone()): string => dateAt(at, timeZone)
