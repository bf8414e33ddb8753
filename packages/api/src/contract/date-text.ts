/** The parser of dates, times of day, and both together. A date is `YYYY-MM-DD`, and a time of day `HH:MM`. No schemas here. */

import { HoldfastError } from './errors.ts'
import { foldText } from './fold-text.ts'
import { joinTexts, msg, type NodeText } from './node-text.ts'
import {
  instantAt,
  isTimeZone,
  localTimeZone,
  timeZoneWarning,
  unknownZoneText,
  wallClockMs,
} from './time-zone.ts'

const dayMs = 86_400_000
const maxLength = 100
/** The languages of the UI that use Latin letters. */
const locales = ['en', 'de', 'es', 'fr']
/** A spreadsheet's number for 1970-01-01. */
const serialOffset = 25_569

/** The error for a range whose start is after its end. */
export const reversedRangeText = 'The range ends before it begins.'

export const isReversed = ({ from, to }: { from?: number | undefined; to?: number | undefined }): boolean =>
  from !== undefined && to !== undefined && from > to

/** A day is a date, counted from 1970-01-01. */
export const dayOf = (date: string): number => Date.parse(date) / dayMs
export const dateOf = (day: number): string => new Date(day * dayMs).toISOString().slice(0, 10)
export const addDays = (date: string, days: number): string => dateOf(dayOf(date) + days)
export const dateAt = (at: number, timeZone: string): string => dateOf(wallClockMs(at, timeZone) / dayMs)
export const startOfDate = (date: string, timeZone: string): number =>
  instantAt(Date.parse(date), timeZone).at

/** `2027-03-01 08:00` */
export const wallTimeText = (at: number, timeZone: string): string =>
  new Date(wallClockMs(at, timeZone)).toISOString().slice(0, 16).replace('T', ' ')

const refusal = (text: NodeText) => new HoldfastError('bad-request', text)

function namesOf(count: number, options: Intl.DateTimeFormatOptions, at: (index: number) => number) {
  let names: string[][] | undefined
  return () =>
    (names ??= locales.map((locale) => {
      const format = new Intl.DateTimeFormat(locale, { ...options, timeZone: 'UTC' })
      return Array.from({ length: count }, (_, index) => foldText(format.format(at(index))))
    }))
}
const monthNames = namesOf(12, { month: 'long' }, (index) => Date.UTC(2024, index))
/** For each language, from Monday on, as 1 January 2024 was. */
export const weekdayNames = namesOf(7, { weekday: 'long' }, (index) => Date.UTC(2024, 0, 1 + index))
export const wordsOf = (text: string): string[] => foldText(text).match(/\p{L}+/gu) ?? []

const monthsOf = (word: string): number[] =>
  monthNames().flatMap(
    (names) => names.findIndex((name) => word.length >= 3 && name.startsWith(word)) + 1 || [],
  )

/**
 * Each day that a cell of a spreadsheet may mean. Unknown words are ignored, and the day comes first in the first reading.
 * @param today supplies the year of a date that has none
 */
export function dayReadings(cell: string, today: string): number[] {
  if (/^[4-6]\d{4}$/.test(cell)) return [Number(cell) - serialOffset]
  const text = cell.replace(/[T\s]+\d\d?:\d\d.*$/, '').replace(/^(\d{4})(\d\d)(\d\d)$/, '$1-$2-$3')
  const numbers = (text.match(/\d+/g) ?? []).map(Number)
  const [a = 0, b = 0, c] = numbers
  const readings: [year: number | undefined, month: number, day: number][] = []
  if (numbers.length <= 2)
    for (const month of wordsOf(text).flatMap(monthsOf))
      readings.push(a > 31 ? [a, month, b] : [numbers[1], month, a])
  if (numbers.length === 3 && a > 31) readings.push([a, b, c ?? 0])
  else if (numbers.length === 2 || numbers.length === 3) readings.push([c, b, a], [c, a, b])
  const thisYear = Number(today.slice(0, 4))
  return readings.flatMap(([year, month, day]) => {
    const years =
      year === undefined ? [thisYear - 1, thisYear, thisYear + 1] : [year < 100 ? 2000 + year : year]
    return years
      .map((each) => new Date(Date.UTC(each, month - 1, day)))
      .filter(
        (date) =>
          date.getUTCMonth() === month - 1 && date.getUTCDate() === day && date.getUTCFullYear() < 3000,
      )
      .map((date) => date.getTime() / dayMs)
  })
}

export const relativeDays = new Map([
  ['yesterday', -1],
  ['today', 0],
  ['tomorrow', 1],
])
const isoDate = /^\d{4}-\d\d-\d\d$/
const numericDate = /^(?:[12]\d{3}([-/.])\d\d?\1\d\d?|\d\d?([-/.])\d\d?\2[12]\d{3}|[12]\d{7})$/
const namedDate = /^(?:\d\d?\.? (?:de )?(\p{L}+)\.?(?: de)?|(\p{L}+)\.? \d\d?),? [12]\d{3}$/u

/** The dates that a typed text may mean; none: the date does not exist; null: the text is not a date. */
export function datesOf(typed: string, today?: string): string[] | null {
  const text = foldText(typed.slice(0, maxLength))
    .replace(/\p{Cf}/gu, '')
    .trim()
  const offset = relativeDays.get(text)
  if (offset !== undefined) return today === undefined ? null : [addDays(today, offset)]
  if (isoDate.test(text)) return new Date(text).toJSON()?.startsWith(text) ? [text] : []
  const [, first, second] = namedDate.exec(text) ?? []
  const isDate = numericDate.test(text) || monthsOf(first ?? second ?? '').length > 0
  if (isDate) {
    // With full stops, the day comes before the month.
    const ordered = text.replace(/^(\d\d?)\.(\d\d?)\.(\d{4})$/, '$3-$2-$1')
    return [...new Set(dayReadings(ordered, ''))].map(dateOf)
  }
  const [, weekday = '', rest = ''] = /^(\p{L}{2,})\.?,? (.+)$/u.exec(text) ?? []
  const isOnWeekday = (date: string) =>
    weekdayNames().some((names) => names[(new Date(date).getUTCDay() + 6) % 7]?.startsWith(weekday))
  const dates = rest === '' ? null : datesOf(rest)?.filter(isOnWeekday)
  return dates?.length ? dates : null
}

/** Null: `parseDate` would refuse the text. */
export function readDate(text: string, today?: string): string | null {
  const [date = null, other] = datesOf(text, today) ?? []
  return other === undefined ? date : null
}

/** Says that a date does not exist, or that the order of its day and month is unclear. */
export function dateFault(text: string): NodeText | undefined {
  const dates = datesOf(text)
  if (dates?.length === 0) return msg`The date ${text.trim()} does not exist.`
  const [first = '', second] = dates ?? []
  return second === undefined
    ? undefined
    : msg`The date ${text.trim()} is ambiguous. Write ${first} or ${second}.`
}

/**
 * Reads `2027-03-01`, `2027/3/1`, `1.3.2027`, `1 March 2027`, `Mar 1, 2027`, and `25/03/2027` if only 1 order of day and month exists.
 * @param today allows `today`, `yesterday` and `tomorrow`
 * @throws HoldfastError `bad-request`
 */
export function parseDate(text: string, today?: string): string {
  const date = readDate(text, today)
  if (date !== null) return date
  throw refusal(
    dateFault(text) ?? msg`"${text.slice(0, 40)}" is not a valid date. Use a date such as 2027-03-01.`,
  )
}

const clock = String.raw`\d{1,2}(?:[:.h]?\d\d(?::00)?|h)?(?:\s?[ap]\.?m\.?)?`
const hoursRange = new RegExp(
  String.raw`^(?:([^;\t]*?)[\s(:]+)??(${clock})\s*(?:\p{Pd}|to|bis)\s*(${clock})(?:\s?(?:h|uhr))?\)?$`,
  'iu',
)

/** Reads `22:00`, `6:30`, `0630`, `6h30`, `6` and `6:30 pm`. `24:00` is `00:00`. Null: the text is not a time of day. */
export function readTimeOfDay(text: string): string | null {
  const [, hours, minutes = '00', half] =
    /^(\d{1,2})(?:[:.h]?([0-5]\d)(?::00)?)?\s?(?:h|uhr|([ap])\.?m\.?)?$/.exec(text.trim().toLowerCase()) ?? []
  const hour = Number(hours)
  if (!(half ? hour >= 1 && hour <= 12 : hour < 24 || (hour === 24 && minutes === '00'))) return null
  const ofDay = half ? (hour % 12) + (half === 'p' ? 12 : 0) : hour % 24
  return `${String(ofDay).padStart(2, '0')}:${minutes}`
}

export interface Hours {
  from: string
  to: string
}

/** Reads the hours of a shift, such as `9am-5pm` or `Night 22:00-06:00`. The label is the text before the hours. */
export function readHours(text: string): (Hours & { label: string }) | null {
  const [, label = '', start = '', end = ''] = hoursRange.exec(text) ?? []
  const [from, to] = [readTimeOfDay(start), readTimeOfDay(end)]
  return from && to ? { from, to, label } : null
}

/** `09:00-05:00` is probably meant on the 12-hour clock. `06:00-06:00` is the usual way to write 24 hours. */
export function hoursWarning({ from, to }: Hours): NodeText | undefined {
  if (!(to < from && from < '13:00' && to >= '01:00' && to < '12:00')) return undefined
  const afternoon = `${Number(to.slice(0, 2)) + 12}${to.slice(2)}`
  return msg`The shift ${`${from}-${to}`} lasts more than 12 hours, and ends on the next day. To end it on the same day, use ${`${from}-${afternoon}`}.`
}

export interface TimeReading {
  /** Milliseconds since 1970. */
  at: number
  /** Set if the text has no time of day, so that `at` is the start of this date. */
  date?: string
  /** Daylight saving time skips the typed time. */
  isSkipped?: true
  /** Says how an ambiguous text is read, and names the alternative. */
  warning?: NodeText | undefined
}

const dateAndTime =
  /^(.+?)(?:T|,?\s+)(\d\d?:\d\d|\d\d?(?=\s?[ap]\.?m))(?::(\d\d)(?:\.(\d{1,9}))?)?(\s?[ap]\.?m\b\.?)?\s*(?:\((.+)\)|([a-z+-]\S*))?$/i

const isoText = (at: number): string => new Date(at).toISOString().replace(/(:00)?\.000Z$/, 'Z')

/** The offset or time zone at the end of a date and time. */
export function zoneNamedIn(typed: string): string | undefined {
  const [bracketed, named = bracketed] = dateAndTime.exec(typed.trim().slice(0, maxLength))?.slice(6) ?? []
  return named?.replace(/^Z$/i, 'UTC').replace(/^(?:GMT|UTC)(?=[+-])/i, '')
}

/**
 * Reads a date, optionally followed by a time of day and by an offset or a time zone.
 * @param timeZone applies if the text names none
 * @param now allows `today`, `yesterday` and `tomorrow`
 * @throws HoldfastError `bad-request`
 */
export function parseTime(typed: string, timeZone: string, now?: number): TimeReading {
  const text = typed.trim().slice(0, maxLength)
  const [, day = text, time, seconds = '0', fraction = '', half = ''] = dateAndTime.exec(text) ?? []
  const named = zoneNamedIn(text)
  const zone = named ?? timeZone
  if (!isTimeZone(zone)) throw refusal(unknownZoneText(zone))
  const date = readDate(day, now === undefined ? undefined : dateAt(now, zone))
  if (date === null)
    throw refusal(
      dateFault(day) ??
        msg`"${text.slice(0, 40)}" is not a valid date and time. Use a time such as 2027-03-01 08:00.`,
    )
  if (time === undefined) return { at: startOfDate(date, zone), date }
  const timeOfDay = readTimeOfDay(time + half)
  // ISO 8601 allows 24:00 for the end of a day, and second 60 for a leap second.
  const isEndOfDay = time === '24:00'
  if (timeOfDay === null || Number(seconds) > (isEndOfDay ? 0 : 60))
    throw refusal(msg`The time ${timeOfDay === null ? time + half : `${time}:${seconds}`} does not exist.`)
  const restMs = Math.min(Number(seconds), 59) * 1000 + Number(fraction.padEnd(3, '0').slice(0, 3))
  const wallMs = Date.parse(`${date}T${timeOfDay}Z`) + restMs + (isEndOfDay ? dayMs : 0)
  const { at, isSkipped, second } = instantAt(wallMs, zone)
  if (isSkipped)
    return {
      at,
      isSkipped,
      warning: msg`The time ${timeOfDay} does not exist on that day: daylight saving time skips it. It is read as ${wallTimeText(at, zone)}.`,
    }
  if (second !== undefined)
    return {
      at,
      warning: msg`The time ${timeOfDay} occurs twice on that day, and is read as the first. For the second, write ${isoText(second)}.`,
    }
  return { at, warning: named === undefined || /^GMT$/i.test(named) ? undefined : timeZoneWarning(zone) }
}

/** Null: `parseTime` would refuse the text. */
export function readTime(text: string, timeZone: string): TimeReading | null {
  try {
    return parseTime(text, timeZone)
  } catch {
    return null
  }
}

/**
 * For commands whose released syntax is that of `Date.parse`, which reads `01.03.2027` as 3 January and 31 February as 3 March.
 * Its reading stands, with a warning if `parseTime` disagrees.
 * @param at the result of `Date.parse`
 */
export function withReleasedReading(text: string, at: number): TimeReading {
  const timeZone = localTimeZone()
  const reading = readTime(text, timeZone)
  if (reading?.at === at) return reading
  const [, day = text, time] = dateAndTime.exec(text) ?? []
  const shown = wallTimeText(at, timeZone)
  const fault = dateFault(day)
  if (fault !== undefined) {
    const isDate = time === undefined && isoDate.test(text)
    const warning = joinTexts([fault, msg`It is read as ${isDate ? shown.slice(0, 10) : shown}.`])
    return { at, warning, ...(isDate && { date: shown.slice(0, 10) }) }
  }
  if (reading === null) return { at }
  const meant = wallTimeText(reading.at, timeZone)
  const warning = msg`"${text}" is read as ${shown} local time. If you mean ${meant}, write that.`
  return { at, warning, ...(reading.date !== undefined && { date: reading.date }) }
}

/** In formats that only `Date.parse` reads, such as `Feb 30 10:00 2026`: a day that some months lack. */
const lateDay = /(?<![\d:.+])(?:29|30|31)(?![\d:])/

/** Whether `Date.parse` moves the day of the text into the next month. */
export function overflowsMonth(text: string): boolean {
  const [, year, month, day] = /^(\d{4})-(\d\d?)-(\d+)/.exec(text) ?? []
  const daysIn = (fullYear: number, number: number) => new Date(Date.UTC(fullYear, number, 0)).getUTCDate()
  if (day !== undefined) return Number(day) > daysIn(Number(year), Number(month))
  const midMonth = new Date(text.replace(lateDay, '15'))
  return Number(lateDay.exec(text)?.[0] ?? 1) > daysIn(midMonth.getFullYear(), midMonth.getMonth() + 1)
}
