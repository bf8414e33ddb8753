'use client'
import type { ComponentProps, ReactNode } from 'react'
import { TimelineButton } from '../timeline/timeline-button.tsx'
import { AlarmActions } from './alarm-actions.tsx'
import { AlarmState } from './alarm-state.tsx'
import css from './alarms.module.css'
import { EarlierTexts, SummaryTitle } from './earlier-texts.tsx'
import { type Fault, stateOfFault } from './fault.ts'
import { StateLabel } from './state-label.tsx'

interface AlarmCardProps extends ComponentProps<typeof AlarmActions> {
  alarm: Fault
  /** The whole current text, which an acknowledgement covers. */
  text: ReactNode
  /** The sender and channel, outside a conversation. */
  origin?: ReactNode
}

/** An alarm with its state, text and actions: in a conversation, or as a row of a list. */
export function AlarmCard({ text, origin, children, ...props }: AlarmCardProps) {
  const { alarm, tabIndex } = props
  return (
    <div
      tabIndex={-1}
      className={css.card}
      data-state={stateOfFault(alarm)}
      data-priority={alarm.priority}
      data-listed={origin !== undefined}
    >
      <StateLabel fault={alarm} />
      <div className={css.state}>
        <SummaryTitle alarm={alarm} />
        {text}
        <EarlierTexts alarm={alarm} />
        <AlarmState alarm={alarm} origin={origin} />
      </div>
      {!alarm.unstored && (
        <div className={css.buttons}>
          <AlarmActions {...props}>
            {children}
            <TimelineButton alarm={alarm} tabIndex={tabIndex} />
          </AlarmActions>
        </div>
      )}
    </div>
  )
}
