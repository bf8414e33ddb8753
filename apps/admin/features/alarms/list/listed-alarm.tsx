'use client'
import { t } from '@lingui/core/macro'
import { MenuItem } from '../../../components/chat/menu.tsx'
import { changeQuery } from '../../../lib/navigation/page-query.ts'
import type { Alarm } from '../../../live/alarms/alarm.ts'
import { messageUrl } from '../card/addresses.ts'
import { AlarmCard } from '../card/alarm-card.tsx'
import { shortTime } from '../card/alarm-state.tsx'
import { AlarmText } from '../card/alarm-text.tsx'
import type { Fault } from '../card/fault.ts'
import { AlarmMaintenanceItem } from '../maintenance/entry-points.tsx'
import css from './list.module.css'

interface ListedAlarmProps {
  alarm: Fault
  /** The row's place in a list whose rows can move. Without it, the alarm stands alone and each action is a button. */
  position?: number
  escalation?: Alarm | undefined
}

export const OriginText = ({ alarm }: { alarm: Fault }) => (
  <>
    <time>{shortTime(alarm.at)}</time> · <bdi>{alarm.senderName}</bdi> ·{' '}
    <bdi>{alarm.channelName ?? t`Direct message`}</bdi>
  </>
)

/** An alarm outside its conversation. */
export function ListedAlarm({ alarm, position, escalation }: ListedAlarmProps) {
  const isRow = position !== undefined
  const origin = alarm.unstored ? (
    <span>
      <OriginText alarm={alarm} />
    </span>
  ) : (
    <button
      type="button"
      className={css.origin}
      title={t`Open message`}
      onClick={() => changeQuery(messageUrl(alarm))}
    >
      <OriginText alarm={alarm} />
    </button>
  )
  const menuItems = isRow && (
    <>
      <AlarmMaintenanceItem alarm={alarm} />
      <MenuItem onSelect={() => changeQuery(messageUrl(alarm))}>{t`Open message`}</MenuItem>
    </>
  )
  return (
    <AlarmCard
      {...{ alarm, position, escalation, origin, menuItems }}
      newWording={alarm.newWording}
      variant={isRow ? 'compact' : 'full'}
      text={<AlarmText alarm={alarm} />}
    />
  )
}
