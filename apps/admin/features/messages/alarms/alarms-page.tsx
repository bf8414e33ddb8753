'use client'
import { t } from '@lingui/core/macro'
import { BellIcon } from '@patternfly/react-icons/dist/esm/icons/bell-icon'
import { useQuery } from '@tanstack/react-query'
import { type ReactNode, useContext, useState } from 'react'
import { FailureAlert } from '../../../components/failure-alert.tsx'
import { formatNumber } from '../../../lib/format.ts'
import { BackButton } from '../back-button.tsx'
import { ConnectionBanner } from '../connection-banner.tsx'
import frame from '../frame/frame.module.css'
import { Loading } from '../frame/nothing-open.tsx'
import layout from '../messages.module.css'
import { Confirm } from '../ui/confirm.tsx'
import { showDialog } from '../ui/dialogs.tsx'
import { showMessage } from '../ui/panel-address.ts'
import { AlarmCard } from './alarm-card.tsx'
import { shortTime } from './alarm-state.tsx'
import type { Alarm } from './alarm-store.ts'
import buttons from './alarms.module.css'
import css from './lists.module.css'
import { ManageButtons } from './manage-buttons.tsx'
import { showRecipients, useAlarmActions } from './use-alarm-actions.ts'
import { AlarmsContext, useAlarms } from './use-alarms.ts'

const pageAlarms = 50

/** The open alarms of the user's channels, and the recently closed ones below them. */
export function AlarmsPage({ onBack }: { onBack: () => void }) {
  const store = useContext(AlarmsContext)
  const { all, waiting, connects } = useAlarms((state) => state)
  const open = all.filter(({ closed }) => closed === null)
  const closed = all.filter((alarm) => alarm.closed !== null).slice(0, pageAlarms)
  const recent = useQuery({
    queryKey: ['recent alarms', connects],
    queryFn: async () => (await store?.load({ state: 'all' }))?.size ?? 0,
    gcTime: 0,
  })
  return (
    <>
      <header className={layout.top}>
        <BackButton channel="" onClick={onBack} />
        <div className={layout.topText}>
          <h2>{t`Alarms`}</h2>
        </div>
      </header>
      <ConnectionBanner />
      {recent.isError && <FailureAlert error={recent.error} onRetry={() => void recent.refetch()} />}
      {all.length > 0 ? (
        <div className={css.page}>
          <Section
            title={t`Open (${{ count: formatNumber(open.length) }})`}
            alarms={[...new Set([...waiting, ...open])]}
            action={waiting.length > 1 && <AcknowledgeAll alarms={waiting} />}
          />
          {open.length === 0 && <p className={css.hint}>{t`No open alarms`}</p>}
          {closed.length > 0 && <Section title={t`Recently closed`} alarms={closed} />}
        </div>
      ) : recent.isPending ? (
        <Loading label={t`Loading…`} />
      ) : (
        recent.isSuccess && (
          <div className={frame.empty}>
            <BellIcon />
            <h2>{t`No alarms`}</h2>
            <p>{t`An alarm is a message that asks for acknowledgement. To send one, select “Alarm” beside the message field.`}</p>
          </div>
        )
      )}
    </>
  )
}

function Section({ title, alarms, action }: { title: string; alarms: Alarm[]; action?: ReactNode }) {
  const [count, setCount] = useState(pageAlarms)
  return (
    <section aria-label={title}>
      <header className={css.sectionTop}>
        <h3>{title}</h3>
        <div className={buttons.buttons}>{action}</div>
      </header>
      <ul className={css.alarms}>
        {alarms.slice(0, count).map((alarm) => (
          <li key={alarm.key}>
            <AlarmSummary alarm={alarm} />
            <AlarmCard alarm={alarm}>
              {alarm.canManage && (
                <button type="button" onClick={() => showRecipients(alarm)}>
                  {t`Recipients`}
                </button>
              )}
              <ManageButtons alarm={alarm} />
            </AlarmCard>
          </li>
        ))}
      </ul>
      {alarms.length > count && (
        <button type="button" className={css.more} onClick={() => setCount(count + pageAlarms)}>
          {t`Show more`}
        </button>
      )}
    </section>
  )
}

/** An alarm's sender and text, as a button that opens its message. */
export function AlarmSummary({ alarm }: { alarm: Alarm }) {
  return (
    <button
      type="button"
      className={css.summary}
      onClick={() => showMessage(alarm.channel, alarm.seq || null)}
    >
      <small>
        <bdi>{alarm.senderName}</bdi>
        <bdi>{alarm.channelName ?? t`Direct message`}</bdi>
        <time>{shortTime(alarm.at)}</time>
      </small>
      <span dir="auto">{alarm.text || <i>{t`This message is no longer available.`}</i>}</span>
    </button>
  )
}

/** Acknowledges the alarms that were listed at the click, and none that arrives later. */
function AcknowledgeAll({ alarms }: { alarms: readonly Alarm[] }) {
  const { acknowledge } = useAlarmActions()
  const run = async () => {
    for (const alarm of alarms) if (!(await acknowledge(alarm))) return
  }
  const ask = () =>
    showDialog((close) => (
      <Confirm title={t`Acknowledge all alarms?`} confirm={t`Acknowledge all`} run={run} onClose={close}>
        <p>{t`Alarms that wait for anyone are closed in your name, and do not escalate.`}</p>
      </Confirm>
    ))
  return (
    <button type="button" onClick={ask}>
      {t`Acknowledge all`}
    </button>
  )
}
