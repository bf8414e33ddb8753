'use client'
import { t } from '@lingui/core/macro'
import type { ReactNode } from 'react'
import { changeQuery } from '../../../lib/navigation/page-query.ts'
import { messageUrl } from '../card/addresses.ts'
import { AlarmCard } from '../card/alarm-card.tsx'
import { shortTime } from '../card/alarm-state.tsx'
import { AlarmText } from '../card/alarm-text.tsx'
import css from '../card/lists.module.css'
import { AlarmMaintenanceButton } from '../maintenance/entry-points.tsx'
import type { Alarm } from '../store/alarm.ts'

/** An alarm outside its conversation. */
export function ListedAlarm({
  alarm,
  position,
  children,
}: {
  alarm: Alarm
  position?: number
  children?: ReactNode
}) {
  const origin = (
    <button
      type="button"
      className={css.origin}
      title={t`Open message`}
      onClick={() => changeQuery(messageUrl(alarm))}
    >
      <bdi>{alarm.senderName}</bdi> · <bdi>{alarm.channelName ?? t`Direct message`}</bdi> ·{' '}
      <time>{shortTime(alarm.at)}</time>
    </button>
  )
  return (
    <AlarmCard
      alarm={alarm}
      position={position}
      variant="full"
      text={<AlarmText alarm={alarm} />}
      origin={origin}
    >
      {children}
      <AlarmMaintenanceButton alarm={alarm} />
    </AlarmCard>
  )
}
