/** The parser of durations, such as `10m`, `2 h`, `1h30m`, `1.5h` and `90 seconds`. No schemas here, so that any client can load this file. */

import { clientLimits } from './client-limits.ts'
import { HoldfastError } from './errors.ts'
import { durationValue, msg, type NodeText, type TypedValue } from './node-text.ts'

/** A day is 24 hours, and a year 365 days. The ntfy protocol uses `ns` and `us`. */
export const unitMs = {
  ns: 1e-6,
  us: 1e-3,
  ms: 1,
  s: 1000,
  m: 60_000,
  h: 3_600_000,
  d: 86_400_000,
  w: 604_800_000,
  y: 31_536_000_000,
} as const

/** The names of the units in `Intl`. */
export const unitNames = {
  ms: 'millisecond',
  s: 'second',
  m: 'minute',
  h: 'hour',
  d: 'day',
  w: 'week',
  y: 'year',
} as const

/** English uses these symbols instead of those of `Intl`, such as "hr". */
export const englishUnits = { millisecond: 'ms', second: 's', minute: 'min', hour: 'h', day: 'd' } as const
export type TimeUnit = keyof typeof unitNames

/**
 * Reads up to 64 characters. A comma before 3 digits could separate thousands or decimals, and `M` could mean months, so both are refused.
 * @returns ms, possibly with a fraction; NaN: the text is not a duration
 */
export function readDuration(text: string): number {
  let ms = 0
  const trimmed = text.trim()
  const rest = trimmed.replace(
    /(\d{1,12}(?:\.\d{1,9}|,\d\d?)?)\s*([num]s|(?:sec|second|min|minute|hr|hour|day|wk|week|yr|year)s?|[smhdwy])(?![a-z])\s*/giy,
    (whole, count: string, word: string) => {
      const symbol = word.toLowerCase()
      ms += Number(count.replace(',', '.')) * (unitMs[symbol as TimeUnit] ?? unitMs[symbol[0] as TimeUnit])
      return word === 'M' || trimmed.length > 64 ? whole : ''
    },
  )
  return rest || !trimmed ? Number.NaN : ms
}

/**
 * @returns whole ms
 * @throws HoldfastError `bad-request`
 */
export function parseDuration(text: string, maxMs: number, minMs: number = unitMs.s): number {
  const ms = Math.round(readDuration(text))
  if (ms >= minMs && ms <= maxMs) return ms
  throw new HoldfastError(
    'bad-request',
    msg`"${text.slice(0, 40)}" is not a valid duration. Give ${formatDeadline(minMs)} to ${formatDeadline(maxMs)}, such as 10m or 1h30m.`,
  )
}

/** The time within which an alarm must be acknowledged. @throws HoldfastError `bad-request` */
export const parseDeadline = (text: string): number => parseDuration(text, clientLimits.ackDeadlineMs)

/**
 * For a flag, setting or field that has its own unit: both `14` and `2w` are 14 days.
 * @returns NaN: the text is not a whole number of that unit
 */
export function readCount(text: string, unit: TimeUnit): number {
  if (/^\d{1,15}$/.test(text.trim())) return Number(text)
  // Rounding to microseconds removes the binary error of a fraction such as 1.1h.
  const count = Math.round(readDuration(text) * 1000) / 1000 / unitMs[unit]
  return Number.isInteger(count) ? count : Number.NaN
}

/** The unit that the name of a setting ends in, as in `sessionDays`. */
export function unitOfSetting(key: string): TimeUnit | undefined {
  const units: Record<string, TimeUnit> = { Ms: 'ms', Seconds: 's', Minutes: 'm', Hours: 'h', Days: 'd' }
  return units[/[A-Z][a-z]+$/.exec(key)?.[0] ?? '']
}

/** Where a year is allowed, `6m` may be meant as months. */
export function durationWarning(text: string, maxMs: number): NodeText | undefined {
  const count = Number(/^(\d+) ?m$/.exec(text.trim())?.[1])
  if (!(count >= 1 && count <= 12 && maxMs >= unitMs.y)) return undefined
  return msg`${text.trim()} is read as minutes. If you mean months, use ${`${count * 30}d`}; ${`${count}min`} avoids this warning.`
}

/** The largest unit that gives a whole number, after rounding up to seconds. */
function inLargestUnit(ms: number): [count: number, symbol: 's' | 'm' | 'h' | 'd'] {
  const rounded = Math.ceil(ms / 1000) * 1000
  const symbol = (['d', 'h', 'm'] as const).find((each) => rounded && rounded % unitMs[each] === 0) ?? 's'
  return [rounded / unitMs[symbol], symbol]
}

/** The count and the unit of `formatDeadline`, for `Intl`. */
export function deadlineParts(ms: number) {
  const [count, symbol] = inLargestUnit(ms)
  return { count, symbol, unit: unitNames[symbol] }
}

/** `90s`, `10m`, `2h` or `1d`. */
export const formatDeadline = (ms: number): string => inLargestUnit(ms).join('')

/** A duration in a node's text. */
export const deadlineValue = (ms: number): TypedValue => durationValue(ms, formatDeadline(ms))

/** Removes accents, direction marks, special spaces and case (except that of `M`), and replaces Arabic digits and separators. */
const plain = (text: string): string =>
  text
    .normalize('NFKD')
    .replace(/[\p{M}\p{Cf}]/gu, '')
    .replace(/[٠-٩۰-۹]/g, (digit) => String(digit.charCodeAt(0) % 16))
    .replaceAll('٫', '.')
    .replaceAll('٬', '')
    .replaceAll('’', "'")
    .replace(/\p{L}+/gu, (word) => (word === 'M' ? word : word.toLowerCase()))

/** These counts cover the plural forms of the UI's languages. */
const sampleCounts = [1, 2, 3, 11, 100]

/** A language's words for the units. Some include their count, such as the Arabic word for 2 days. */
function unitWordsOf(locale: string): Map<string, { symbol: string; count?: number }> {
  const words = new Map<string, { symbol: string; count?: number }>()
  for (const [symbol, unit] of Object.entries(unitNames))
    for (const unitDisplay of ['short', 'long'] as const) {
      const format = new Intl.NumberFormat(locale, { style: 'unit', unit, unitDisplay })
      for (const count of sampleCounts) {
        const parts = format.formatToParts(count)
        const word = plain(parts.find(({ type }) => type === 'unit')?.value ?? symbol).replace(/\.$/, '')
        if (!parts.some(({ type }) => type === 'integer')) words.set(word, { symbol, count })
        else if (!words.has(word)) words.set(word, { symbol })
      }
    }
  return words
}

/** Returns a function that rewrites a duration as `locale` writes it, such as `1,5 Std.`, in the syntax of this parser. */
export function durationTranslator(locale: string): (text: string) => string {
  const words = unitWordsOf(locale)
  const longestFirst = [...words.keys()].sort((a, b) => b.length - a.length).join('|')
  const word = new RegExp(String.raw`(\d\s*)?(?<!\p{L})(${longestFirst})(?!\p{L})(?:\.(?!\d))?`, 'gu')
  const separatorOf = (kind: string) =>
    plain(
      new Intl.NumberFormat(locale).formatToParts(1_000_000.5).find(({ type }) => type === kind)?.value ?? '',
    )
  const [group, decimal] = [separatorOf('group'), separatorOf('decimal')]
  // In India, the groups before the last have 2 digits.
  const grouped = new RegExp(
    String.raw`(?<![\d.,])[1-9]\d{0,2}(?:[${group}]\d{2,3})*[${group}]\d{3}(?!\d)`,
    'g',
  )
  return (text) =>
    plain(text)
      .replace(grouped, (number) => number.replaceAll(group, ''))
      .replace(new RegExp(String.raw`(?<=\d)[${decimal}](?=\d)`, 'g'), '.')
      .replace(word, (whole, digit: string | undefined, name: string) => {
        const { symbol, count } = words.get(name) ?? {}
        return (digit ?? count) === undefined ? whole : `${digit ?? count}${symbol}`
      })
}
