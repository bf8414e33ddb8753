'use client'
import type { NewWording as Wording } from '@holdfast/api/contract/source-rules'
import { t } from '@lingui/core/macro'
import { type ComponentProps, lazy, type ReactNode } from 'react'
import { MenuItem } from '../../../components/chat/menu.tsx'
import { OnDemand } from '../../../components/failures/on-demand.tsx'
import type { Alarm } from '../../../live/alarms/alarm.ts'
import { useAllowed } from '../../../session/use-session.ts'
import { TimelineButton } from '../timeline/timeline-button.tsx'
import { showRecipients } from './addresses.ts'
import { AlarmActions } from './alarm-actions.tsx'
import { AlarmState } from './alarm-state.tsx'
import css from './alarms.module.css'
import { AnswerButtons } from './answer-buttons.tsx'
import { EarlierTexts, SummaryTitle } from './earlier-texts.tsx'
import { type Fault, stateOfFault } from './fault.ts'
import { StateLabel } from './state-label.tsx'
import { UnshelveButton } from './unshelve-button.tsx'

const NewWording = lazy(async () => ({ default: (await import('./new-wording.tsx')).NewWording }))

interface AlarmCardProps extends Omit<ComponentProps<typeof AlarmActions>, 'children'> {
  alarm: Fault
  /** The whole current text, which an acknowledgement covers. */
  text: ReactNode
  /** The sender and channel, outside a conversation. */
  origin?: ReactNode
  /** The alarm's escalation, if only that waits for the user's answer. */
  escalation?: Alarm | undefined
  /** Of the text that the card shows. */
  newWording?: Wording | undefined
}

/** An alarm with its state, text and actions: in a conversation, or as a row of a list. */
export function AlarmCard({ text, origin, escalation, newWording, menuItems, ...props }: AlarmCardProps) {
  const { alarm, tabIndex, position, variant } = props
  const may = useAllowed()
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
        {escalation && (
          <p className={css.facts}>
            <b>{t`Escalated to you`}</b>
          </p>
        )}
        <AlarmState alarm={alarm} origin={origin} />
        {newWording && may('equipment.setWordings') && (
          <OnDemand>
            <NewWording
              key={newWording.id}
              source={alarm.from}
              wording={newWording}
              {...{ tabIndex, position }}
            />
          </OnDemand>
        )}
      </div>
      {!alarm.unstored && (
        <div className={css.buttons}>
          {escalation && <AnswerButtons alarm={escalation} {...{ tabIndex, position }} />}
          <AlarmActions {...props} menuItems={allItems}>
            {stateOfFault(alarm) === 'silenced' && (
              <UnshelveButton fault={alarm} {...{ tabIndex, position }} />
            )}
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
