/** Reads the hours of a shift from 2 cells of a spreadsheet. */
import { type Hours, readTimeOfDay } from '../../contract/date-text.ts'

/** A number alone could be a day of the cycle, and `04.01` a date. */
const looksLikeTime = (text: string): boolean => /[:hm]|^\d\d?\.?(00|15|30|45)$/i.test(text)

export function hoursInCells(start: string, end: string): Hours | null {
  const [from, to] = [start, end].map((text) => (looksLikeTime(text) ? readTimeOfDay(text) : null))
  return from && to ? { from, to } : null
}
