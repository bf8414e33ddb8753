/** Numbers, sizes, ages and dates in the page's locale. Times are milliseconds since 1970. */
import { deadlineParts, englishUnits } from '@holdfast/api/contract/duration'
import { sizeText } from '@holdfast/api/contract/size-text'
import { t } from '@lingui/core/macro'
import { i18n, language } from './i18n.ts'
import { once } from './once.ts'

const { locale } = i18n
const integer = once(() => new Intl.NumberFormat(locale, { maximumFractionDigits: 0 }))
const decimal = once(() => new Intl.NumberFormat(locale, { maximumFractionDigits: 1 }))
const dateAndTime = once(() => new Intl.DateTimeFormat(locale, { dateStyle: 'medium', timeStyle: 'medium' }))
const dateOnly = once(() => new Intl.DateTimeFormat(locale, { dateStyle: 'medium' }))
const timeOnly = once(() => new Intl.DateTimeFormat(locale, { timeStyle: 'short' }))
const timeWithSeconds = once(() => new Intl.DateTimeFormat(locale, { timeStyle: 'medium' }))

const secondMs = 1000
const minuteMs = 60 * secondMs
const hourMs = 60 * minuteMs
const dayMs = 24 * hourMs

export const formatNumber = (value: number) => integer().format(value)

/** One decimal below ten, none above: 0.4, 7.2, 1,240. */
export const formatRate = (value: number) => (value < 10 ? decimal().format(value) : integer().format(value))

export const formatPercent = (value: number) =>
  `${value < 10 ? decimal().format(value) : integer().format(value)} %`

const sizeUnits = ['byte', 'kilobyte', 'megabyte', 'gigabyte', 'terabyte'] as const
const unitFormats = new Map<string, Intl.NumberFormat>()

function formatUnit(value: number, unit: string): string {
  const format =
    unitFormats.get(unit) ?? new Intl.NumberFormat(locale, { style: 'unit', unit, maximumFractionDigits: 1 })
  unitFormats.set(unit, format)
  return format.format(value)
}

/** English uses the same symbols as the command line. */
const timeUnit = (value: number, unit: keyof typeof englishUnits) =>
  language === 'en' ? `${decimal().format(value)} ${englishUnits[unit]}` : formatUnit(value, unit)

/** 1.5 KB, 128 MB. A kilobyte has 1,024 bytes. */
export function formatBytes(bytes: number): string {
  if (language === 'en') return sizeText(bytes)
  const power = Math.max(
    0,
    sizeUnits.findLastIndex((_, index) => bytes >= 1024 ** index),
  )
  const value = bytes / 1024 ** power
  return formatUnit(value < 10 && power > 0 ? value : Math.round(value), sizeUnits[power] ?? 'byte')
}

const list = once(() => new Intl.ListFormat(locale, { type: 'conjunction' }))

/** Ana, Ben and Cem. */
export const formatList = (items: readonly string[]) => list().format(items)

/** A title inside a sentence. German nouns keep their capital letter. */
export const midSentence = (title: string) => (language === 'de' ? title : title.toLowerCase())

/** Milliseconds with a unit: 0.8 ms, 42 ms, 1.2 s. */
export function formatMs(ms: number): string {
  if (ms >= secondMs) return timeUnit(ms / secondMs, 'second')
  return timeUnit(ms < 10 ? ms : Math.round(ms), 'millisecond')
}

/** A span of time in its two largest units: 4 s, 12 min, 3 h 5 min, 9 d 2 h. */
export function formatDuration(ms: number): string {
  const span = Math.max(0, ms)
  if (span < minuteMs) return timeUnit(Math.floor(span / secondMs), 'second')
  if (span < hourMs) return timeUnit(Math.floor(span / minuteMs), 'minute')
  if (span < dayMs) {
    const minutes = Math.floor((span % hourMs) / minuteMs)
    return `${timeUnit(Math.floor(span / hourMs), 'hour')}${minutes > 0 ? ` ${timeUnit(minutes, 'minute')}` : ''}`
  }
  const hours = Math.floor((span % dayMs) / hourMs)
  return `${timeUnit(Math.floor(span / dayMs), 'day')}${hours > 0 ? ` ${timeUnit(hours, 'hour')}` : ''}`
}

/** A configured deadline, which must not be rounded: 90 s, 10 min, 36 h. */
export function formatExactDuration(ms: number): string {
  const { count, unit } = deadlineParts(ms)
  return timeUnit(count, unit)
}

/** `at` as seen from `now`: just now, 4 min ago, in 3 d. */
export function formatAge(at: number, now: number): string {
  const distance = now - at
  if (distance < -5 * secondMs) return t`in ${{ duration: formatDuration(-distance) }}`
  return distance < 5 * secondMs ? t`just now` : t`${{ duration: formatDuration(distance) }} ago`
}

export const formatDateTime = (at: number) => dateAndTime().format(at)
/** For printouts, which may be read in another time zone. */
export const formatZonedDateTime = (at: number) =>
  new Intl.DateTimeFormat(locale, { dateStyle: 'medium', timeStyle: 'long' }).format(at)
export const formatDate = (at: number) => dateOnly().format(at)
export const formatTime = (at: number) => timeOnly().format(at)
export const formatTimeWithSeconds = (at: number) => timeWithSeconds().format(at)

/** A hash or fingerprint cut to its beginning, for places where the whole does not fit. */
export const shortHash = (hash: string, characters = 12) =>
  hash.length > characters ? `${hash.slice(0, characters)}…` : hash
