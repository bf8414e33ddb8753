'use client'
import type { AckRequest } from '@holdfast/api/contract/alarm-state'
import { t } from '@lingui/core/macro'
import { BellIcon } from '@patternfly/react-icons/dist/esm/icons/bell-icon'
import { IconButton } from '../../../components/chat/icon-button.tsx'
import { Menu, MenuGroup, MenuItem } from '../../../components/chat/menu.tsx'
import type { Urgency } from '../../../live/outbox/draft.ts'
import css from './alarm-control.module.css'

const defaultDeadlineMs = 600_000

type Choice = 'normal' | 'high' | 'urgent' | 'any' | 'all' | 'rollCall'

const choices: Record<Choice, { label: string; description: string }> = {
  normal: { label: t`No alarm`, description: t`Standard delivery.` },
  high: { label: t`High priority`, description: t`Highlighted in the channel.` },
  urgent: { label: t`Urgent`, description: t`Alerts every recipient with a banner and sound.` },
  any: { label: t`Anyone`, description: t`Rings until 1 recipient acknowledges.` },
  all: { label: t`Everyone`, description: t`Rings until every recipient acknowledges.` },
  rollCall: { label: t`Roll call`, description: t`Everyone answers “I am safe” or “I need help”.` },
}

const choiceOf = (urgency: Urgency | undefined): Choice =>
  urgency?.ack?.rollCall ? 'rollCall' : (urgency?.ack?.from ?? urgency?.priority ?? 'normal')

export const urgencyTexts = (urgency: Urgency | undefined) => choices[choiceOf(urgency)]

export const toneOf = ({ ack, priority }: Urgency) => (ack || priority === 'urgent' ? 'danger' : 'warning')

/** A change between kinds of alarm keeps the deadline and priority. */
function urgencyOf(choice: Choice, previous: Urgency | undefined): Urgency | undefined {
  if (choice === 'normal') return undefined
  if (choice === 'high' || choice === 'urgent') return { priority: choice }
  const withinMs = previous?.ack?.withinMs ?? defaultDeadlineMs
  const ack: AckRequest =
    choice === 'rollCall' ? { withinMs, from: 'all', rollCall: true } : { withinMs, from: choice }
  return { priority: previous?.ack ? previous.priority : 'urgent', ack }
}

interface AlarmControlProps {
  urgency: Urgency | undefined
  onChange: (urgency: Urgency | undefined) => void
}

export function AlarmItems({ urgency, onChange }: AlarmControlProps) {
  const item = (choice: Choice) => (
    <MenuItem
      isChecked={choice === choiceOf(urgency)}
      description={choices[choice].description}
      onSelect={() => onChange(urgencyOf(choice, urgency))}
    >
      {choices[choice].label}
    </MenuItem>
  )
  return (
    <>
      {item('normal')}
      <MenuGroup label={t`Priority only`}>
        {item('high')}
        {item('urgent')}
      </MenuGroup>
      <MenuGroup label={t`Ask for acknowledgement`}>
        {item('any')}
        {item('all')}
        {item('rollCall')}
      </MenuGroup>
    </>
  )
}

/** The composer's menu for priority and acknowledgement. */
export function AlarmControl({ urgency, onChange }: AlarmControlProps) {
  return (
    <Menu
      label={t`Alarm`}
      trigger={(button) => (
        <IconButton
          className={css.button}
          data-tone={urgency && toneOf(urgency)}
          label={urgency ? t`Alarm: ${{ kind: urgencyTexts(urgency).label }}` : t`Alarm`}
          icon={<BellIcon />}
          {...button}
        >
          <span>{t`Alarm`}</span>
        </IconButton>
      )}
    >
      <AlarmItems urgency={urgency} onChange={onChange} />
    </Menu>
  )
}
