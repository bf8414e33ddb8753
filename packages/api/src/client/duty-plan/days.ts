/** Reads the header of a plan's table. Its cells are consecutive dates, weekdays or numbers. */
import { foldText } from '../../contract/name-match.ts'

const dayMs = 86_400_000
const weekDays = 7
/** The languages of the UI that use Latin letters. */
const locales = ['en', 'de', 'es', 'fr']
/** A spreadsheet's number for 1970-01-01. */
const serialOffset = 25_569

const dayOf = (date: string): number => Date.parse(date) / dayMs
const dateOf = (day: number): string => new Date(day * dayMs).toISOString().slice(0, 10)
export const addDays = (date: string, days: number): string => dateOf(dayOf(date) + days)
/** 0 for Monday. */
export const weekdayOf = (date: string): number => (new Date(date).getUTCDay() + 6) % weekDays

const namesOf = (count: number, options: Intl.DateTimeFormatOptions, at: (index: number) => number) =>
  locales.map((locale) => {
    const format = new Intl.DateTimeFormat(locale, { ...options, timeZone: 'UTC' })
    return Array.from({ length: count }, (_, index) => foldText(format.format(at(index))))
  })
const wordsOf = (text: string): string[] => foldText(text).match(/\p{L}+/gu) ?? []

export type Header =
  /** Several starts: the order of day and month is ambiguous. */
  { kind: 'dates'; starts: string[] } | { kind: 'weekdays'; first: number } | { kind: 'numbers' }

/** @param today supplies the year of dates that have none */
export function readHeader(cells: readonly string[], today: string): Header | null {
  if (cells.length === 0) return null
  const starts = startsOf(cells, today)
  if (starts.length > 0) return { kind: 'dates', starts }
  const first = firstWeekday(cells)
  if (first !== undefined) return { kind: 'weekdays', first }
  const isNumbered = cells.every((cell, index) => Number(/^\D*(\d+)\.?$/.exec(cell)?.[1]) === index + 1)
  return isNumbered ? { kind: 'numbers' } : null
}

function firstWeekday(cells: readonly string[]): number | undefined {
  // 1 January 2024 was a Monday.
  for (const names of namesOf(weekDays, { weekday: 'long' }, (index) => Date.UTC(2024, 0, 1 + index))) {
    const isNamed = (cell: string, weekday: number) =>
      wordsOf(cell).some(
        (word) => word.length >= Math.min(2, cell.length) && names[weekday % weekDays]?.startsWith(word),
      )
    const first = names.findIndex((_, start) => cells.every((cell, index) => isNamed(cell, start + index)))
    if (first >= 0) return first
  }
  return undefined
}

/** The dates of the first cell for which each further cell is the next day. */
function startsOf(cells: readonly string[], today: string): string[] {
  const months = namesOf(12, { month: 'long' }, (index) => Date.UTC(2024, index))
  const [first = [], ...others] = cells.map((cell) => readingsOf(cell, today, months))
  const starts = first.filter((day) => others.every((days, index) => days.includes(day + index + 1)))
  return [...new Set(starts)].map(dateOf)
}

/** Each day that a text may mean. */
function readingsOf(cell: string, today: string, monthNames: string[][]): number[] {
  if (/^[4-6]\d{4}$/.test(cell)) return [Number(cell) - serialOffset]
  const text = cell.replace(/[T\s]+\d\d?:\d\d.*$/, '').replace(/^(\d{4})(\d\d)(\d\d)$/, '$1-$2-$3')
  const numbers = (text.match(/\d+/g) ?? []).map(Number)
  const named = wordsOf(text).flatMap((word) =>
    monthNames.map((names) => names.findIndex((name) => word.length >= 3 && name.startsWith(word)) + 1),
  )
  const [a = 0, b = 0, c] = numbers
  const readings: [year: number | undefined, month: number, day: number][] = []
  if (numbers.length <= 2)
    for (const month of named) readings.push(a > 31 ? [a, month, b] : [numbers[1], month, a])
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
