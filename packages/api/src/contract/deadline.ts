/** An alarm's deadline as text: `30s`, `10m`, `2h`, `1d`. No schemas here, so that any client can load this file. */

import { clientLimits } from './client-limits.ts'
import { HoldfastError } from './errors.ts'
import { durationValue, type TypedValue } from './node-text.ts'

const unitMs = { d: 86_400_000, h: 3_600_000, m: 60_000, s: 1000 } as const

/**
 * @returns ms
 * @throws HoldfastError `bad-request`
 */
export function parseDuration(text: string, maxMs: number, noun = 'duration'): number {
  const [, count, unit] = /^(\d{1,6}) ?([smhd])$/.exec(text.trim()) ?? []
  const ms = Number(count) * unitMs[unit as keyof typeof unitMs]
  if (ms > 0 && ms <= maxMs) return ms
  throw new HoldfastError(
    'bad-request',
    `"${text.slice(0, 40)}" is not a valid ${noun}. Use a whole number with a unit, such as 30s, 10m, 2h or 1d, up to ${formatDeadline(maxMs)}.`,
  )
}

export const parseDeadline = (text: string): number =>
  parseDuration(text, clientLimits.ackDeadlineMs, 'deadline')

const unitNames = { d: 'day', h: 'hour', m: 'minute', s: 'second' } as const

/** In the largest unit that gives a whole number, after rounding up to seconds. `unit` is its name in `Intl`. */
export function deadlineParts(ms: number) {
  const rounded = Math.ceil(ms / 1000) * 1000
  const symbol = (['d', 'h', 'm'] as const).find((each) => rounded > 0 && rounded % unitMs[each] === 0) ?? 's'
  return { count: rounded / unitMs[symbol], symbol, unit: unitNames[symbol] }
}

/** In the syntax of `parseDeadline`. */
export function formatDeadline(ms: number): string {
  const { count, symbol } = deadlineParts(ms)
  return `${count}${symbol}`
}

/** A duration in a node's text. */
export const deadlineValue = (ms: number): TypedValue => durationValue(ms, formatDeadline(ms))
