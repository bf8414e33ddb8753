'use client'
import { plural, t } from '@lingui/core/macro'
import { useNow } from '../../../components/use-now.ts'
import { nodeNow } from '../../../lib/clock.ts'
import { formatDateTime, formatDuration, formatNumber, formatTime } from '../../../lib/format.ts'
import { dayKey } from '../timeline.ts'
import type { Alarm } from './alarm-store.ts'
import css from './alarms.module.css'

/** The time of day, with the date unless it is today. */
export const shortTime = (at: number): string =>
  dayKey(at) === dayKey(nodeNow()) ? formatTime(at) : formatDateTime(at)

/** Isolates a name, which may be written in the other direction. */
const isolated = (name: string) => `\u2068${name}\u2069`

export const groupedText = (count: number): string =>
  plural(count, { one: '# more message grouped', other: '# more messages grouped' })

/** The role `timer` keeps screen readers from announcing every tick. */
export function Countdown({ alarm }: { alarm: Alarm }) {
  useNow()
  const leftMs = alarm.dueAt - performance.now()
  // Rounded up, so that a deadline of 10 min starts at 10 min.
  const unitMs = leftMs > 60_000 ? 60_000 : 1_000
  return (
    <span role="timer" data-overdue={leftMs <= 0}>
      {leftMs > 0
        ? t`Due in ${{ duration: formatDuration(Math.ceil(leftMs / unitMs) * unitMs) }}`
        : t`Overdue`}
    </span>
  )
}

function headline({ closed, ack, takenBy }: Alarm): string {
  if (closed === null)
    return ack.from === 'all' ? t`Waiting for everyone to acknowledge` : t`Waiting for anyone to acknowledge`
  const time = shortTime(closed.at)
  switch (closed.reason) {
    case 'acknowledged': {
      const by = closed.by ?? takenBy
      if (ack.from === 'all' || by === null) return t`Acknowledged at ${time}`
      return takenText(by)
    }
    case 'all-clear':
      return t`All-clear at ${time}`
    case 'cancelled':
      return closed.by
        ? t`Cancelled by ${{ name: isolated(closed.by.displayName) }} at ${time}`
        : t`Cancelled at ${time}`
    case 'expired':
      return t`Expired at ${time}`
  }
}

const takenText = ({ displayName, at }: NonNullable<Alarm['takenBy']>) =>
  t`Taken by ${{ name: isolated(displayName) }} at ${{ time: shortTime(at) }}`

/** An alarm's state in 2 lines. Only the sender and managers receive live counts, so only they see them. */
export function AlarmState({ alarm }: { alarm: Alarm }) {
  const { closed, ack, step, grouped } = alarm
  const [count, total] = [formatNumber(alarm.acknowledged), formatNumber(alarm.recipients)]
  return (
    <div className={css.state}>
      <strong>{headline(alarm)}</strong>
      <div className={css.facts}>
        {closed === null && <Countdown alarm={alarm} />}
        {alarm.canManage && ack.from === 'all' && <span>{t`${count} of ${total} acknowledged`}</span>}
        {alarm.mine === 'acknowledged' && <span>{t`You acknowledged`}</span>}
        {step > 0 && <span>{t`Escalation step ${step}`}</span>}
        {grouped > 0 && <span>{groupedText(grouped)}</span>}
      </div>
    </div>
  )
}
