/** Parsers of arguments and flags; what they refuse is a usage error with the flag's name, by commander. */
import { impossibleDate, isReversed, reversedRangeText } from '@holdfast/api/contract/date-text'
import { limits } from '@holdfast/api/contract/limits'
import { InvalidArgumentError } from 'commander'
import type { ZodType } from 'zod'
import { UsageError } from './errors.ts'
import { dateTime, note } from './output.ts'

/** A whole number within bounds. */
export function integer(minimum: number, maximum: number): (text: string) => number {
  return (text) => {
    const value = /^\d{1,15}$/.test(text) ? Number(text) : Number.NaN
    if (value >= minimum && value <= maximum) return value
    throw new InvalidArgumentError(`Enter a whole number from ${minimum} to ${maximum}.`)
  }
}

/** Text of a length within bounds. */
export function characters(minimum: number, maximum: number): (text: string) => string {
  return (text) => {
    if (text.length >= minimum && text.length <= maximum) return text
    throw new InvalidArgumentError(`Enter ${minimum} to ${maximum} characters.`)
  }
}

export const sequence = integer(0, 0xffff_ffff)
export const rows = integer(1, limits.listRows)

/** A moment: `2026-03-01`, `2026-03-01T14:00`, or so long ago: `30m`, `12h`, `7d`. In milliseconds since 1970. */
export function moment(typed: string): number {
  const text = typed.trim()
  const ago = /^(\d{1,6})([mhd])$/.exec(text)
  if (ago) return Date.now() - Number(ago[1]) * unitMs[ago[2] as 'm' | 'h' | 'd']
  const fault = impossibleDate(text)
  const at = Date.parse(dayPattern.test(text) ? `${text}T00:00` : text)
  if (/^\d{4}-\d{2}-\d{2}/.test(text) && !Number.isNaN(at)) {
    // Only a warning, because scripts end every month on the 31st.
    if (fault !== null)
      note(
        `holdfast: ${fault} It is read as ${dayPattern.test(text) ? dateTime(at).slice(0, 10) : dateTime(at)}.`,
      )
    return at
  }
  throw new InvalidArgumentError(
    fault ?? 'Enter a date such as 2026-03-01 or 2026-03-01T14:00, or an age such as 30m, 12h or 7d.',
  )
}

/** The same as the end of a range: a day is meant whole. */
export function lastMoment(text: string): number {
  const from = moment(text)
  if (!dayPattern.test(text.trim())) return from
  const next = new Date(from)
  // Not by adding a day: where daylight saving time skips midnight, `from` is 01:00.
  next.setHours(24, 0, 0, 0)
  return next.getTime() - 1
}

/** @throws UsageError when `--from` is later than `--to` */
export function demandRange(range: { from?: number | undefined; to?: number | undefined }): void {
  if (isReversed(range)) throw new UsageError(`${reversedRangeText} Swap --from and --to.`)
}

const dayPattern = /^\d{4}-\d{2}-\d{2}$/

/** A length of time in ms: `12h`, `7d`, `1y`. */
export function duration(leastMs: number, mostMs: number): (text: string) => number {
  return (text) => {
    const [, count = '', unit = ''] = /^(\d{1,6})([mhdwy])$/.exec(text.trim()) ?? []
    const ms = Number(count) * (unitMs[unit as keyof typeof unitMs] ?? Number.NaN)
    if (count !== '' && ms >= leastMs && ms <= mostMs) return ms
    throw new InvalidArgumentError(
      `Enter a duration such as 12h, 7d, 3w or 1y, up to ${Math.floor(mostMs / unitMs.d)}d.`,
    )
  }
}

const unitMs = { m: 60_000, h: 3_600_000, d: 86_400_000, w: 7 * 86_400_000, y: 365 * 86_400_000 } as const

/** `a,b` as a list, added to those that were given before. An empty one is refused: without a list most commands mean everything. */
export function names(text: string, before: readonly string[] = []): string[] {
  const all = text
    .split(',')
    .map((name) => name.trim().replace(/^@/, ''))
    .filter((name) => name !== '')
  if (all.length === 0) throw new InvalidArgumentError('Enter one or more names, separated by commas.')
  return [...before, ...all]
}

/** One of `choices`. */
export function oneOf<T extends string>(choices: readonly T[]): (text: string) => T {
  return (text) => {
    const choice = choices.find((value) => value === text)
    if (choice !== undefined) return choice
    throw new InvalidArgumentError(`Choose one of ${choices.join(', ')}.`)
  }
}

export const onOrOff = (text: string): boolean => oneOf(['on', 'off'])(text) === 'on'

/** Text as the API's own schema wants it. */
export function matching(schema: ZodType<string>): (text: string) => string {
  return (text) => {
    const parsed = schema.safeParse(text)
    if (parsed.success) return parsed.data
    throw new InvalidArgumentError(`It ${asPredicate(parsed.error.issues[0]?.message ?? 'is invalid')}.`)
  }
}

/** Messages of the contract say either what the text must be, or what to do. */
function asPredicate(message: string): string {
  return /^(must|is|holds|contains|cannot) /.test(message) ? message : `is invalid: ${message}`
}
