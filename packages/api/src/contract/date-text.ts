/** Validation of typed dates. `Date.parse` alone moves 30 February, or an hour skipped by daylight saving time, to a later one. */

/** The error for a range whose start is after its end. */
export const reversedRangeText = 'The range ends before it begins.'

export const isReversed = ({ from, to }: { from?: number | undefined; to?: number | undefined }): boolean =>
  from !== undefined && to !== undefined && from > to

const isoDay = /^(\d{4})-(\d{1,2})-(\d+)/
const clockTime = /(?<![\d:+-])(\d+):(\d+)(?::(\d+))?/
const localTime = /^\d{4}-\d\d-\d\d[T\s]+\d+:\d+(?::[\d.]+)?$/i
/** In other formats, such as `Feb 30 2026`: a day that some months lack. */
const lateDay = /(?<![\d:.+])(?:29|30|31)(?![\d:])/

/** Says which day or time in `text` does not exist; null: none. A time without a zone is local time. */
export function impossibleDate(text: string): string | null {
  const day = impossibleDay(text)
  if (day !== null) return `The date ${day} does not exist.`
  const [time, ...parts] = clockTime.exec(text) ?? []
  if (time === undefined) return null
  const [hour = 0, minute = 0, second = 0] = parts.map((part) => Number(part ?? 0))
  // ISO 8601 allows 24:00 for the end of a day.
  if (minute > 59 || second > 59 || hour > (minute + second === 0 ? 24 : 23))
    return `The time ${time} does not exist.`
  const at = new Date(text)
  if (!localTime.test(text) || Number.isNaN(at.getTime())) return null
  return at.getHours() === hour % 24 && at.getMinutes() === minute
    ? null
    : `The time ${time} does not exist on that day: daylight saving time skips it.`
}

function impossibleDay(text: string): string | null {
  const [typed, ...parts] = isoDay.exec(text) ?? []
  if (typed !== undefined) {
    const [year = 0, month = 0, day = 0] = parts.map(Number)
    const exists = month >= 1 && month <= 12 && day >= 1 && day <= daysIn(year, month)
    return exists && typed.length <= 'YYYY-MM-DD'.length ? null : typed
  }
  const midMonth = new Date(text.replace(lateDay, '15'))
  const day = Number(lateDay.exec(text)?.[0] ?? 1)
  return day > daysIn(midMonth.getFullYear(), midMonth.getMonth() + 1) ? text : null
}

const daysIn = (year: number, month: number): number => new Date(Date.UTC(year, month, 0)).getUTCDate()
