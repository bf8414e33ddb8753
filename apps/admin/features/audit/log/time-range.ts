/** Time ranges of the audit search. Milliseconds since 1970. */

import { readTime, reversedRangeText } from '@holdfast/api/contract/date-text'
import { localTimeZone } from '@holdfast/api/contract/time-zone'
import { t } from '@lingui/core/macro'
import { translateText } from '../../../lib/text/translate-text.ts'

export const ranges = ['hour', 'day', 'week', 'month', 'custom'] as const
type RangeName = (typeof ranges)[number]

export const rangeWords: Record<RangeName, string> = {
  hour: t`Last hour`,
  day: t`Last 24 hours`,
  week: t`Last 7 days`,
  month: t`Last 30 days`,
  custom: t`Custom range`,
}

const hourMs = 3600_000
const spansMs: Partial<Record<RangeName, number>> = {
  hour: hourMs,
  day: 24 * hourMs,
  week: 7 * 24 * hourMs,
  month: 30 * 24 * hourMs,
}

/** A range as chosen; `from` and `to` are values of datetime-local inputs, in the reader's own zone. */
export interface ChosenRange {
  /** Empty: any time. */
  name: RangeName | ''
  from: string
  to: string
  /** The input holds an incomplete or impossible date, for which the browser reports an empty value. */
  isFromInvalid?: boolean
  isToInvalid?: boolean
}

export const anyTime: ChosenRange = { name: '', from: '', to: '' }

const parse = (text: string) => readTime(text, localTimeZone())?.at

/** What the search takes. Presets move with `now`, which should stand still for a minute so that pages fit together. */
export function rangeBounds(range: ChosenRange, now: number): { from?: number; to?: number } {
  const spanMs = range.name === '' ? undefined : spansMs[range.name]
  if (spanMs !== undefined) return { from: now - spanMs }
  if (range.name !== 'custom') return {}
  const from = parse(range.from)
  const to = parse(range.to)
  return { ...(from === undefined ? {} : { from }), ...(to === undefined ? {} : { to }) }
}

/** Why the range cannot be searched; null: it can. */
export function rangeFault(range: ChosenRange): string | null {
  if (range.name !== 'custom') return null
  if (range.isFromInvalid || range.isToInvalid)
    return range.isFromInvalid
      ? t`The start of the range is incomplete or does not exist.`
      : t`The end of the range is incomplete or does not exist.`
  const skipped = [range.from, range.to]
    .map((text) => readTime(text, localTimeZone()))
    .find((each) => each?.isSkipped)
  if (skipped) return t`The time does not exist on that day: daylight saving time skips it.`
  return isBackwards(range) ? translateText(reversedRangeText) : null
}

/** Whether a chosen range cannot match anything. */
export function isBackwards(range: ChosenRange): boolean {
  const { from, to } = rangeBounds(range, 0)
  return range.name === 'custom' && from !== undefined && to !== undefined && from > to
}
