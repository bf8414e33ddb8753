'use client'
import type { DutyRoleView } from '@holdfast/api/contract/duty'
import { t } from '@lingui/core/macro'
import { useState } from 'react'
import { TextButton } from '../../../components/chat/text-button.tsx'
import { FailureAlert } from '../../../components/failures/failure-alert.tsx'
import { formatNumber } from '../../../lib/format.ts'
import css from '../duty/duty.module.css'
import { servesChannel } from '../duty/roles.ts'
import { ListedAlarm } from '../list/listed-alarm.tsx'
import { type Alarm, isOpen, strictestFirst } from '../store/alarm.ts'
import { useAlarms } from '../store/use-alarms.ts'
import { useTakenAlarms } from '../store/use-taken-alarms.ts'

const pageAlarms = 10

/** The alarms for which the holder of `roles` is responsible. */
export function Handover({ roles }: { roles: DutyRoleView[] }) {
  const isServed = ({ channel, ack }: Alarm) =>
    ack.from === 'any' && roles.some((role) => servesChannel(role, channel))
  const open = useAlarms(({ all }) => all).filter((alarm) => isOpen(alarm) && isServed(alarm))
  const { alarms, isLoaded, error } = useTakenAlarms()
  const taken = alarms.filter(isServed)
  return (
    <section aria-label={t`Your alarms`}>
      <h3 className={css.heading}>{t`Your alarms`}</h3>
      <FailureAlert error={error} />
      {isLoaded && open.length + taken.length === 0 && (
        <p className={css.subtle}>{t`No alarm is open or waits to be cleared.`}</p>
      )}
      <Alarms title={t`Open (${{ count: formatNumber(open.length) }})`} alarms={strictestFirst(open)} />
      <Alarms title={t`Taken, not cleared`} alarms={taken} offset={open.length} />
    </section>
  )
}

function Alarms({ title, alarms, offset = 0 }: { title: string; alarms: Alarm[]; offset?: number }) {
  const [count, setCount] = useState(pageAlarms)
  if (alarms.length === 0) return null
  return (
    <>
      <h4 className={css.subtle}>{title}</h4>
      <ul>
        {alarms.slice(0, count).map((alarm, index) => (
          <li key={alarm.key}>
            <ListedAlarm alarm={alarm} position={offset + index} />
          </li>
        ))}
      </ul>
      {alarms.length > count && (
        <TextButton onClick={() => setCount(count + pageAlarms)}>{t`Show more`}</TextButton>
      )}
    </>
  )
}
