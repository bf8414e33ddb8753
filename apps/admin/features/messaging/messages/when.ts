/** Times as the talk shows them, in the reader's own zone. */

import { t } from '@lingui/core/macro'
import { formatDateTime, formatTime } from '../../../lib/format.ts'
import { i18n } from '../../../lib/i18n.ts'
import { once } from '../../../lib/once.ts'
import { dayKey } from './timeline.ts'

const date = once(
  () =>
    new Intl.DateTimeFormat(i18n.locale, {
      weekday: 'long',
      day: 'numeric',
      month: 'long',
      year: 'numeric',
    }),
)

export const clockTime = formatTime
export const fullTime = formatDateTime

export function dayTitle(at: number, now: number): string {
  if (dayKey(at) === dayKey(now)) return t`Today`
  const yesterday = new Date(now)
  yesterday.setDate(yesterday.getDate() - 1)
  return dayKey(at) === dayKey(yesterday.getTime()) ? t`Yesterday` : date().format(at)
}

/** `writtenAt` is set if newer messages were in the channel before the import. */
export const importedText = (writtenAt: number | undefined): string =>
  writtenAt === undefined ? t`(imported)` : t`(imported, written on ${{ date: fullTime(writtenAt) }})`

/** When a message was written that was stored later. */
export const writtenText = (writtenAt: number, storedAt: number): string =>
  dayKey(writtenAt) === dayKey(storedAt)
    ? t`(written at ${{ time: clockTime(writtenAt) }}, during an outage)`
    : t`(written on ${{ date: fullTime(writtenAt) }}, during an outage)`

/** A notice stands under the day on which it was stored, so one that was written on another day shows its date. */
export const noticeTime = ({ at, writtenAt = at }: { at: number; writtenAt?: number | undefined }): string =>
  dayKey(writtenAt) === dayKey(at) ? clockTime(writtenAt) : fullTime(writtenAt)
