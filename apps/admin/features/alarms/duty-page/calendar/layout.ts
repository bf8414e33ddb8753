/** The days of a week or a month, and the shifts that each of them lists. A date is `YYYY-MM-DD`. */
import { addDays } from '@holdfast/api/contract/date-text'
import { dayMs } from '../../../../live/duty/zoned-time.ts'

export const weekDays = 7
/** A clock change makes a 24-hour shift last 25 hours. */
const longestShiftMs = dayMs + 3_600_000

export type View = 'week' | 'month'

export interface Span {
  from: number
  until: number
}

export interface Day extends Span {
  date: string
}

/** A week begins on the given day, so that the coming shifts are first. A month fills whole weeks from Monday. */
export function rangeOf(view: View, date: string): { from: string; days: number } {
  if (view === 'week') return { from: date, days: weekDays }
  const first = `${date.slice(0, 7)}-01`
  const before = (new Date(first).getUTCDay() + 6) % weekDays
  const length = (Date.parse(step('month', first, 1)) - Date.parse(first)) / dayMs
  return { from: addDays(first, -before), days: Math.ceil((before + length) / weekDays) * weekDays }
}

export function step(view: View, date: string, by: number): string {
  if (view === 'week') return addDays(date, by * weekDays)
  const day = new Date(date)
  return new Date(Date.UTC(day.getUTCFullYear(), day.getUTCMonth() + by)).toISOString().slice(0, 10)
}

/** `span` is the time that the item stands for. */
export interface Placed<Shift> {
  shift: Shift
  span: Span
  part: 'whole' | 'start' | 'middle' | 'end'
}

/**
 * A shift of up to 1 day is listed whole on the day of its start. A longer one has a part on each day.
 * @param listsEnds also lists the short shifts that began on the previous day
 */
export function shiftsOn<Shift extends Span>(
  day: Day,
  shifts: readonly Shift[],
  listsEnds: boolean,
): Placed<Shift>[] {
  return shifts.flatMap((shift): Placed<Shift>[] => {
    const span = { from: Math.max(shift.from, day.from), until: Math.min(shift.until, day.until) }
    if (span.from >= span.until) return []
    if (span.from === day.from && span.until === day.until) return [{ shift, span, part: 'middle' }]
    const startsToday = shift.from >= day.from
    if (shift.until - shift.from > longestShiftMs)
      return [{ shift, span, part: startsToday ? 'start' : 'end' }]
    if (!startsToday && !listsEnds) return []
    return [{ shift, span: { from: shift.from, until: shift.until }, part: startsToday ? 'whole' : 'end' }]
  })
}
