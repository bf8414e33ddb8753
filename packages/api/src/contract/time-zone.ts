/** The parser of time zones: an IANA name such as `Europe/Berlin`, an offset such as `+02:00`, or an abbreviation that `Intl` knows. */

import { HoldfastError } from './errors.ts'
import { inEnglish, msg, type NodeText } from './node-text.ts'

const dayMs = 86_400_000
const cachedFormats = 100
const formats = new Map<string, Intl.DateTimeFormat>()

/** Abbreviations without daylight saving time, and the zone that has it. */
const standardTimes = new Map([
  ['EST', 'America/New_York'],
  ['MST', 'America/Denver'],
  ['GMT', 'Europe/London'],
])

/** Abbreviations of several zones: the zone that `Intl` chooses, and another common meaning. */
const sharedAbbreviations = new Map<string, [chosen: string, other: string]>([
  ['ACT', ['Australia/Darwin', 'Australia/Sydney']],
  ['ART', ['Africa/Cairo', 'America/Argentina/Buenos_Aires']],
  ['AST', ['America/Anchorage', 'America/Halifax']],
  ['BST', ['Asia/Dhaka', 'Europe/London']],
  ['CST', ['America/Chicago', 'Asia/Shanghai']],
  ['ECT', ['Europe/Paris', 'America/Guayaquil']],
  ['IST', ['Asia/Kolkata', 'Europe/Dublin']],
  ['NST', ['Pacific/Auckland', 'America/St_Johns']],
  ['PST', ['America/Los_Angeles', 'Asia/Manila']],
  ['SST', ['Pacific/Guadalcanal', 'Asia/Singapore']],
])

/** Common abbreviations that `Intl` refuses, and the zone that an error suggests. */
const suggestions = new Map([
  ['AEDT', 'Australia/Sydney'],
  ['AEST', 'Australia/Sydney'],
  ['CDT', 'America/Chicago'],
  ['EDT', 'America/New_York'],
  ['EEST', 'Europe/Athens'],
  ['MDT', 'America/Denver'],
  ['PDT', 'America/Los_Angeles'],
])

/** Null: this runtime does not know the time zone. */
function formatOf(timeZone: string): Intl.DateTimeFormat | null {
  const cached = formats.get(timeZone)
  if (cached !== undefined) return cached
  try {
    const format = new Intl.DateTimeFormat('en', { timeZone, timeZoneName: 'longOffset' })
    // Browsers load this file, and lru-cache would add 21 KB for this line.
    if (formats.size >= cachedFormats) formats.clear()
    formats.set(timeZone, format)
    return format
  } catch {
    return null
  }
}

export const isTimeZone = (name: string): boolean => formatOf(name) !== null

export const unknownZoneText = (name: string): NodeText =>
  msg`The time zone ${name.slice(0, 64)} is unknown. Use a name such as ${suggestions.get(name.toUpperCase()) ?? 'Europe/Berlin'}.`

function demandFormat(timeZone: string): Intl.DateTimeFormat {
  const format = formatOf(timeZone)
  if (format === null) throw new HoldfastError('bad-request', unknownZoneText(timeZone))
  return format
}

/** @returns the zone's name in `Intl` @throws HoldfastError `bad-request` */
export const parseTimeZone = (name: string): string => demandFormat(name).resolvedOptions().timeZone

/** The zone of this computer or browser. An empty or unknown TZ variable yields UTC. */
export function localTimeZone(): string {
  const { timeZone } = new Intl.DateTimeFormat().resolvedOptions()
  return timeZone && isTimeZone(timeZone) ? timeZone : 'UTC'
}

/** The options of a form. They include `current`, which may be an abbreviation or an offset. */
export const timeZoneChoices = (current: string): string[] =>
  [...new Set([current, localTimeZone(), 'UTC', ...(Intl.supportedValuesOf?.('timeZone') ?? [])])].sort()

/** Says how an ambiguous zone is read, and names the alternative. */
export function timeZoneWarning(name: string): NodeText | undefined {
  const upper = name.toUpperCase()
  const withSummerTime = standardTimes.get(upper)
  if (withSummerTime !== undefined)
    return msg`The time zone ${name} has no daylight saving time. To follow it, use ${withSummerTime}.`
  const [chosen, other = ''] = sharedAbbreviations.get(upper) ?? []
  if (chosen !== undefined)
    return msg`The time zone ${name} is ambiguous, and means ${chosen} here. Use that name, or another such as ${other}.`
  const [, sign, hours] = /^ETC\/GMT([+-])([1-9]\d?)$/.exec(upper) ?? []
  if (hours === undefined) return undefined
  const offset = (prefix: string) => `${prefix}${hours.padStart(2, '0')}:00`
  const [actual, apparent] = sign === '+' ? [offset('-'), offset('+')] : [offset('+'), offset('-')]
  return msg`The time zone ${name} means UTC${actual}, because its sign is reversed. For UTC${apparent}, use ${apparent} or the name of a city's zone.`
}

/** The field that an API result gains for an ambiguous zone. */
export interface ZoneWarning {
  /** Only for an ambiguous time zone, such as EST: how it is read, and the alternative. */
  timeZoneWarning?: string
}

export function zoneWarningOf(name: string | undefined): ZoneWarning {
  const warning = timeZoneWarning(name ?? '')
  return warning === undefined ? {} : { timeZoneWarning: inEnglish(warning) }
}

/** The reading of the zone's clocks at an instant, as ms since 1970 in UTC. @throws HoldfastError `bad-request` */
export function wallClockMs(at: number, timeZone: string): number {
  const [, sign, hours = 0, minutes = 0, seconds = 0] =
    /GMT([+−-])(\d+):(\d+)(?::(\d+))?/.exec(demandFormat(timeZone).format(at)) ?? []
  return at + (sign === '+' ? 1000 : -1000) * (Number(hours) * 3600 + Number(minutes) * 60 + Number(seconds))
}

/**
 * The inverse of `wallClockMs`. As in RFC 5545, section 3.3.5, a repeated time means the first, and a skipped one moves forward by the
 * length of the gap. `second` is the other instant of a repeated time.
 */
export function instantAt(
  wallMs: number,
  timeZone: string,
): { at: number; isSkipped: boolean; second?: number } {
  const withOffsetAt = (probe: number) => wallMs - (wallClockMs(probe, timeZone) - probe)
  const before = withOffsetAt(wallMs - dayMs)
  const [at, second] = [...new Set([before, withOffsetAt(wallMs + dayMs)])].filter(
    (each) => wallClockMs(each, timeZone) === wallMs,
  )
  return { at: at ?? before, isSkipped: at === undefined, ...(second !== undefined && { second }) }
}
