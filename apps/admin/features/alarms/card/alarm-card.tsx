'use client'
import { stateOfView } from '@holdfast/api/contract/alarm-state'
import type { ComponentProps, ReactNode } from 'react'
import type { Alarm } from '../store/alarm.ts'
import { AlarmActions } from './alarm-actions.tsx'
import { AlarmState } from './alarm-state.tsx'
import css from './alarms.module.css'
import { EarlierTexts, SummaryTitle } from './earlier-texts.tsx'

interface AlarmCardProps extends ComponentProps<typeof AlarmActions> {
  alarm: Alarm
  /** The alarm's text, unless it stands directly above the card. */
  text: ReactNode
  /** The sender and channel, outside a conversation. */
  origin?: ReactNode
  /** Further buttons. */
  children?: ReactNode
}

export function AlarmCard({ text, origin, children, ...props }: AlarmCardProps) {
  const { alarm } = props
  const state = stateOfView(alarm)
  const isListed = origin !== undefined
  const tone =
    state === 'ended'
      ? 'closed'
      : state === 'ringing' && alarm.priority === 'urgent' && alarm.silencedUntil === undefined
        ? 'urgent'
        : 'open'
  return (
    <div tabIndex={-1} className={css.card} data-tone={tone} data-state={state} data-listed={isListed}>
      <div className={css.state}>
        <SummaryTitle alarm={alarm} />
        {text}
        <EarlierTexts alarm={alarm} />
        <AlarmState alarm={alarm} origin={origin} />
      </div>
      <div className={css.buttons}>
        <AlarmActions {...props} />
        {children}
      </div>
    </div>
  )
}
