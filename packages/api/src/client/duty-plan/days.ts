/** Reads the header of a plan's table. Its cells are consecutive dates, weekdays or numbers. */
import { dateOf, dayReadings, weekdayNames, wordsOf } from '../../contract/date-text.ts'

const weekDays = 7

/** 0 for Monday. */
export const weekdayOf = (date: string): number => (new Date(date).getUTCDay() + 6) % weekDays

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
  for (const names of weekdayNames()) {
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
  const [first = [], ...others] = cells.map((cell) => dayReadings(cell, today))
  const starts = first.filter((day) => others.every((days, index) => days.includes(day + index + 1)))
  return [...new Set(starts)].map(dateOf)
}
