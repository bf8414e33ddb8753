/** Converts between wall-clock times and instants. A day is a date, counted from 1970-01-01. */
import { HoldfastError } from '@holdfast/api/contract/errors'
import { Temporal } from 'temporal-polyfill'

export const dayMs = 86_400_000
const cachedInstants = 10_000
const instants = new Map<string, number>()

export const dayOf = (date: string): number => Date.parse(date) / dayMs
export const dateOf = (day: number): string => new Date(day * dayMs).toISOString().slice(0, 10)

export const zonedTime = (at: number, timeZone: string): Temporal.ZonedDateTime =>
  Temporal.Instant.fromEpochMilliseconds(Math.floor(at)).toZonedDateTimeISO(timeZone)

export const dayAt = (at: number, timeZone: string): number =>
  dayOf(zonedTime(at, timeZone).toPlainDate().toString())

/** As in RFC 5545, section 3.3.5, a repeated time means the first, and a skipped one moves forward by the length of the gap. */
export function instantOf(day: number, time: string, timeZone: string): number {
  const key = `${day} ${time} ${timeZone}`
  const at = instants.get(key) ?? parseTime(`${dateOf(day)}T${time}`, timeZone)
  if (instants.size >= cachedInstants) instants.clear()
  instants.set(key, at)
  return at
}

/** @throws HoldfastError `bad-request` */
export function parseTime(text: string, timeZone: string): number {
  try {
    const hasOffset = /(Z|[+-]\d\d:\d\d)$/.test(text)
    return (
      hasOffset ? Temporal.Instant.from(text) : Temporal.PlainDateTime.from(text).toZonedDateTime(timeZone)
    ).epochMilliseconds
  } catch {
    throw new HoldfastError('bad-request', `"${text}" is not a valid date and time.`)
  }
}

/** `Intl` also accepts abbreviations such as BST, which it reads as Bangladesh. @throws HoldfastError `bad-request` */
export function canonicalZone(timeZone: string): string {
  try {
    return zonedTime(0, timeZone).timeZoneId
  } catch {
    throw new HoldfastError(
      'bad-request',
      `The time zone ${timeZone} is unknown. Use a name such as Europe/Berlin.`,
    )
  }
}
