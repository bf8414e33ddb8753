/** Arguments and flags with a duration, a date, a time or a time zone. The parsers are the contract's; warnings go to standard error. */
import { clientLimits } from '@holdfast/api/contract/client-limits'
import {
  dateAt,
  isReversed,
  parseDate,
  parseTime,
  reversedRangeText,
  type TimeReading,
  withReleasedReading,
} from '@holdfast/api/contract/date-text'
import {
  durationWarning,
  parseDuration,
  readCount,
  readDuration,
  type TimeUnit,
  unitNames,
} from '@holdfast/api/contract/duration'
import { HoldfastError } from '@holdfast/api/contract/errors'
import { inEnglish, type NodeText } from '@holdfast/api/contract/node-text'
import { localTimeZone, parseTimeZone } from '@holdfast/api/contract/time-zone'
import { InvalidArgumentError } from 'commander'
import { UsageError } from './errors.ts'
import { note } from './output.ts'

/** The range of `Date`. */
const maxAgeMs = 8.64e15

export function warn(warning: NodeText | string | undefined): void {
  if (warning !== undefined) note(`holdfast: ${inEnglish(warning)}`)
}

function asArgument<Value>(parse: () => Value, advice = ''): Value {
  try {
    return parse()
  } catch (error) {
    throw error instanceof HoldfastError ? new InvalidArgumentError(error.message + advice) : error
  }
}

/** In ms. */
export const duration =
  (maxMs: number, minMs?: number) =>
  (text: string): number => {
    const ms = asArgument(() => parseDuration(text, maxMs, minMs))
    warn(durationWarning(text, maxMs))
    return ms
  }

export const deadline = duration(clientLimits.ackDeadlineMs)

/** A duration as a whole number of `unit`, which is also the unit of a number alone. */
export const durationIn =
  (unit: TimeUnit, minimum: number, maximum: number) =>
  (text: string): number => {
    const count = readCount(text, unit)
    if (count >= minimum && count <= maximum) return count
    throw new InvalidArgumentError(
      `Enter a whole number of ${unitNames[unit]}s from ${minimum} to ${maximum}, such as ${maximum} or ${maximum}${unit}.`,
    )
  }

/** As `YYYY-MM-DD`. `today` is this computer's date. */
export const date = (text: string): string =>
  asArgument(() => parseDate(text, dateAt(Date.now(), localTimeZone())))

/** As typed. */
export function timeZone(text: string): string {
  asArgument(() => parseTimeZone(text))
  return text
}

/** @param releasedAt the reading of `Date.parse`; NaN: it does not apply to this text */
export function localTime(text: string, releasedAt: number): TimeReading {
  return Number.isNaN(releasedAt)
    ? parseTime(text, localTimeZone(), Date.now())
    : withReleasedReading(text, releasedAt)
}

function readMoment(typed: string): TimeReading {
  const text = typed.trim()
  const age = text.replace(/\s+ago$/, '')
  const ageMs = Math.round(readDuration(age))
  if (ageMs <= maxAgeMs) return { at: Date.now() - ageMs, warning: durationWarning(age, maxAgeMs) }
  // `Date.parse` reads a date alone as UTC. It also accepts 31 February, with which scripts end a month.
  const releasedAt = /^\d{4}-\d\d-\d\d/.test(text)
    ? Date.parse(text.length === 10 ? `${text}T00:00` : text)
    : Number.NaN
  return asArgument(() => localTime(text, releasedAt), ' An age such as 30m, 12h or 7d is also accepted.')
}

/** A local date and time, or an age such as `12h`. In milliseconds since 1970. */
export function moment(text: string): number {
  const { at, warning } = readMoment(text)
  warn(warning)
  return at
}

/** The end of a range: a date alone includes its whole day. */
export function lastMoment(text: string): number {
  const { at, date, warning } = readMoment(text)
  warn(warning)
  if (date === undefined) return at
  const next = new Date(at)
  // Not by adding a day: where daylight saving time skips midnight, `at` is 01:00.
  next.setHours(24, 0, 0, 0)
  return next.getTime() - 1
}

/** @throws UsageError when `--from` is later than `--to` */
export function demandRange(range: { from?: number | undefined; to?: number | undefined }): void {
  if (isReversed(range)) throw new UsageError(`${reversedRangeText} Swap --from and --to.`)
}
