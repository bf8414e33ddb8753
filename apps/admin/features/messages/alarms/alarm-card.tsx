'use client'
import { t } from '@lingui/core/macro'
import { type ReactNode, useRef } from 'react'
import { AlarmState } from './alarm-state.tsx'
import { type Alarm, isWaiting } from './alarm-store.ts'
import css from './alarms.module.css'
import { useAlarmActions } from './use-alarm-actions.ts'

export const acknowledgeLabel = ({ isAnswering }: Alarm): string =>
  isAnswering ? t`Acknowledging…` : t`Acknowledge`

/** An alarm's state, with Acknowledge for a waiting recipient, and further buttons as `children`. */
export function AlarmCard({
  alarm,
  tabIndex,
  children,
}: {
  alarm: Alarm
  tabIndex?: number
  children?: ReactNode
}) {
  const { acknowledge } = useAlarmActions()
  const card = useRef<HTMLDivElement>(null)
  const tone = alarm.closed !== null ? 'closed' : alarm.priority === 'urgent' ? 'urgent' : 'open'
  return (
    <div ref={card} tabIndex={-1} className={css.card} data-tone={tone}>
      <AlarmState alarm={alarm} />
      <div className={css.buttons}>
        {isWaiting(alarm) && (
          <button
            type="button"
            tabIndex={tabIndex}
            className={css.primary}
            disabled={alarm.isAnswering}
            onClick={() => {
              // The button is about to disappear.
              card.current?.focus({ preventScroll: true })
              void acknowledge(alarm)
            }}
          >
            {acknowledgeLabel(alarm)}
          </button>
        )}
        {children}
      </div>
    </div>
  )
}
