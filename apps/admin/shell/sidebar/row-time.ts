import { dayKey } from '../../features/messaging/messages/timeline.ts'
import { clockTime } from '../../features/messaging/messages/when.ts'
import { i18n } from '../../lib/i18n.ts'
import { once } from '../../lib/once.ts'

const dayMs = 86_400_000
const format = (options: Intl.DateTimeFormatOptions) =>
  once(() => new Intl.DateTimeFormat(i18n.locale, options))
const weekday = format({ weekday: 'short' })
const dayAndMonth = format({ day: 'numeric', month: 'short' })
const monthAndYear = format({ month: 'short', year: 'numeric' })

/** The time of a channel's last message: the older, the coarser. */
export function rowTime(at: number, now: number): string {
  if (dayKey(at) === dayKey(now)) return clockTime(at)
  if (now - at < 6 * dayMs) return weekday().format(at)
  return (now - at < 360 * dayMs ? dayAndMonth : monthAndYear)().format(at)
}
