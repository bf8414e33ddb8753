/** Reads the hours of a shift as spreadsheets write them: in 1 cell, such as `Night 22:00-06:00`, or in 2. */

export interface Hours {
  from: string
  to: string
}

const clock = String.raw`\d{1,2}(?:[:.h]?\d\d(?::00)?|h)?(?:\s?[ap]\.?m\.?)?`
const range = new RegExp(
  String.raw`^(?:([^;\t]*?)[\s(:]+)??(${clock})\s*(?:\p{Pd}|to|bis)\s*(${clock})(?:\s?(?:h|uhr))?\)?$`,
  'iu',
)

/** @returns `HH:MM`; null: the text is no time of day */
function timeOf(text: string): string | null {
  const [, hours, minutes = '00', half] =
    /^(\d{1,2})(?:[:.h]?([0-5]\d)(?::00)?)?\s?(?:h|uhr|([ap])\.?m\.?)?$/.exec(text.toLowerCase()) ?? []
  const hour = Number(hours)
  if (!(half ? hour >= 1 && hour <= 12 : hour < 24 || (hour === 24 && minutes === '00'))) return null
  const ofDay = half ? (hour % 12) + (half === 'p' ? 12 : 0) : hour % 24
  return `${String(ofDay).padStart(2, '0')}:${minutes}`
}

/** A number alone could be a day of the cycle, and `04.01` a date. */
const looksLikeTime = (text: string): boolean => /[:hm]|^\d\d?\.?(00|15|30|45)$/i.test(text)

/** The label is the text before the hours. */
export function hoursInCell(text: string): (Hours & { label: string }) | null {
  const [, label = '', start = '', end = ''] = range.exec(text) ?? []
  const [from, to] = [timeOf(start), timeOf(end)]
  return from && to ? { from, to, label } : null
}

export function hoursInCells(start: string, end: string): Hours | null {
  const [from, to] = [start, end].map((text) => (looksLikeTime(text) ? timeOf(text) : null))
  return from && to ? { from, to } : null
}
