'use client'
import type { AckRequest } from '@holdfast/api/contract/alarm-state'
import { t } from '@lingui/core/macro'
import { BellIcon } from '@patternfly/react-icons/dist/esm/icons/bell-icon'
import { IconButton } from '../../../components/chat/icon-button.tsx'
import { Menu, MenuGroup, MenuItem } from '../../../components/chat/menu.tsx'
import { toneOf } from '../../../live/alarms/alarm.ts'
import type { Urgency } from '../../../live/outbox/draft.ts'
import type { AlarmControlProps } from '../../messaging/slots/alarm-slots.ts'
import css from './alarm-control.module.css'

const defaultDeadlineMs = 600_000

type Kind = 'important' | 'alarm' | 'rollCall'

const kinds: Record<Kind, { label: string; description: string }> = {
  important: { label: t`Important`, description: t`Highlighted in the channel. Needs no answer.` },
  alarm: { label: t`Alarm`, description: t`Rings until one recipient acknowledges.` },
  rollCall: { label: t`Roll call`, description: t`Everyone answers “I am safe” or “I need help”.` },
}

const kindOf = ({ ack }: Urgency): Kind =>
  ack === undefined ? 'important' : ack.rollCall ? 'rollCall' : 'alarm'

/** The texts of its kind, or of the variant that its options select. */
export function urgencyTexts(urgency: Urgency) {
  const kind = kindOf(urgency)
  if (kind === 'important' && urgency.priority === 'urgent')
    return { label: t`Urgent`, description: t`Rings every recipient with a banner and sound.` }
  if (urgency.ack?.eachRole)
    return { ...kinds.alarm, description: t`Rings until one person from each duty role acknowledges.` }
  if (urgency.ack?.onShift)
    return {
      ...kinds[kind],
      description:
        kind === 'rollCall'
          ? t`Everyone on shift answers “I am safe” or “I need help”.`
          : t`Rings until everyone on shift acknowledges.`,
    }
  if (kind === 'alarm' && urgency.ack?.from === 'all')
    return { ...kinds.alarm, description: t`Rings until every recipient acknowledges.` }
  return kinds[kind]
}

/** A change between an alarm and a roll call keeps the deadline. */
export function urgencyOf(kind: Kind, previous: Urgency | undefined): Urgency {
  if (previous !== undefined && kindOf(previous) === kind) return previous
  if (kind === 'important') return { priority: 'high' }
  const withinMs = previous?.ack?.withinMs ?? defaultDeadlineMs
  const ack: AckRequest =
    kind === 'rollCall' ? { withinMs, from: 'all', rollCall: true } : { withinMs, from: 'any' }
  return { priority: 'urgent', ack }
}

export function AlarmItems({ urgency, onChange }: AlarmControlProps) {
  return (
    <MenuGroup label={t`Send as`}>
      {(Object.keys(kinds) as Kind[]).map((kind) => (
        <MenuItem
          key={kind}
          isChecked={urgency !== undefined && kindOf(urgency) === kind}
          description={kinds[kind].description}
          onSelect={() => onChange(urgencyOf(kind, urgency))}
        >
          {kinds[kind].label}
        </MenuItem>
      ))}
    </MenuGroup>
  )
}

/** The composer's menu of the 3 kinds. `SendOptions` has their variants. */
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
