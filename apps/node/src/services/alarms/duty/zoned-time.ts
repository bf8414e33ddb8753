/** Converts between wall-clock times and instants. A day is a date, counted from 1970-01-01. */

import { dateOf, parseTime, type TimeReading, zoneNamedIn } from '@holdfast/api/contract/date-text'
import { HoldfastError } from '@holdfast/api/contract/errors'
import { joinTexts, msg } from '@holdfast/api/contract/node-text'
import { instantAt, parseTimeZone, timeZoneWarning, wallClockMs } from '@holdfast/api/contract/time-zone'
import { lru } from '../../../platform/lru.ts'

export const dayMs = 86_400_000
const cachedInstants = 10_000
const instants = lru<string, number>(cachedInstants)

export const dayAt = (at: number, timeZone: string): number => Math.floor(wallClockMs(at, timeZone) / dayMs)

/** As in RFC 5545, section 3.3.5, a repeated time means the first, and a skipped one moves forward by the length of the gap. */
export function instantOf(day: number, time: string, timeZone: string): number {
  const key = `${day} ${time} ${timeZone}`
  const at = instants.get(key) ?? instantAt(Date.parse(`${dateOf(day)}T${time}Z`), timeZone).at
  instants.set(key, at)
  return at
}

/**
 * The name under which a role stores its zone. Temporal knows only the IANA database, so it refuses ambiguous abbreviations, such as BST.
 * @throws HoldfastError `bad-request`
 */
export function canonicalZone(timeZone: string): string {
  const name = parseTimeZone(timeZone)
  try {
    return new Temporal.ZonedDateTime(0n, timeZone).timeZoneId
  } catch {
    // A full name that IANA has withdrawn, such as US/Pacific-New, is not ambiguous.
    if (timeZone.includes('/')) return name
    const advice = timeZoneWarning(timeZone) ?? msg`Use ${name}.`
    throw new HoldfastError(
      'bad-request',
      joinTexts([msg`A duty role needs the full name of its time zone.`, advice]),
    )
  }
}

/** The start or end of an override. It may name only a zone that a role could have. @throws HoldfastError `bad-request` */
export function parseDutyTime(text: string, timeZone: string, now: number): TimeReading {
  const reading = parseTime(text, timeZone, now)
  canonicalZone(zoneNamedIn(text) ?? timeZone)
  return reading
}
