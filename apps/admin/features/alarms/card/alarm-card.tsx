'use client'
import { t } from '@lingui/core/macro'
import type { ComponentProps, ReactNode } from 'react'
import { MenuItem } from '../../../components/chat/menu.tsx'
import { TimelineButton } from '../timeline/timeline-button.tsx'
import { showRecipients } from './addresses.ts'
import { AlarmActions } from './alarm-actions.tsx'
import { AlarmState } from './alarm-state.tsx'
import css from './alarms.module.css'
import { EarlierTexts, SummaryTitle } from './earlier-texts.tsx'
import { type Fault, stateOfFault } from './fault.ts'
import { StateLabel } from './state-label.tsx'

interface AlarmCardProps extends Omit<ComponentProps<typeof AlarmActions>, 'children'> {
  alarm: Fault
  /** The whole current text, which an acknowledgement covers. */
  text: ReactNode
  /** The sender and channel, outside a conversation. */
  origin?: ReactNode
}

/** An alarm with its state, text and actions: in a conversation, or as a row of a list. */
export function AlarmCard({ text, origin, menuItems, ...props }: AlarmCardProps) {
  const { alarm, tabIndex, variant } = props
  // The full variant stands above the recipients. They matter most where everyone must answer.
  const recipients = alarm.canManage && variant !== 'full' && (alarm.ack.from === 'all' ? 'button' : 'item')
  const allItems =
    recipients === 'item' ? (
      <>
        <MenuItem onSelect={() => showRecipients(alarm)}>{t`Recipients`}</MenuItem>
        {menuItems}
      </>
    ) : (
      menuItems
    )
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
          <AlarmActions {...props} menuItems={allItems}>
            {recipients === 'button' && (
              <button type="button" tabIndex={tabIndex} onClick={() => showRecipients(alarm)}>
                {t`Recipients`}
              </button>
            )}
            <TimelineButton alarm={alarm} tabIndex={tabIndex} />
          </AlarmActions>
        </div>
      )}
    </div>
  )
}
