'use client'
import { t } from '@lingui/core/macro'
import { BellIcon } from '@patternfly/react-icons/dist/esm/icons/bell-icon'
import { useQuery } from '@tanstack/react-query'
import { memo, useCallback, useContext, useMemo, useRef, useState } from 'react'
import layout from '../../../components/chat/messages.module.css'
import { FailureAlert } from '../../../components/failures/failure-alert.tsx'
import { formatNumber } from '../../../lib/format.ts'
import { useLive } from '../../../live/use-messaging.tsx'
import { BackButton } from '../../messaging/panes/back-button.tsx'
import frame from '../../messaging/panes/frame.module.css'
import { Loading } from '../../messaging/panes/nothing-open.tsx'
import { showRecipients } from '../card/addresses.ts'
import buttons from '../card/alarms.module.css'
import css from '../card/lists.module.css'
import { SilenceList, silencesTitle } from '../duty/silence-list.tsx'
import { ReportLink } from '../report/report-link.tsx'
import {
  type Alarm,
  contentKey,
  isCleared,
  isOpen,
  isRinging,
  isRollCall,
  isWaiting,
  strictestFirst,
} from '../store/alarm.ts'
import { AlarmsContext, useAlarms } from '../store/use-alarms.ts'
import { useSilences } from '../store/use-silences.ts'
import { useTakenAlarms } from '../store/use-taken-alarms.ts'
import { ListedAlarm } from './listed-alarm.tsx'
import { type OnScreenListener, useOnScreen } from './use-on-screen.ts'

const pageAlarms = 50

/** "I am safe" is never part of a batch. */
const isBatchable = (alarm: Alarm) => isWaiting(alarm) && !isRollCall(alarm)

/** The open alarms of the user's channels, and the recently closed ones below them. */
export function AlarmsPage({ onBack }: { onBack: () => void }) {
  const store = useContext(AlarmsContext)
  const { all, waiting, connects } = useAlarms((state) => state)
  const isConnected = useLive(({ link }) => link.state === 'live')
  const open = useMemo(() => {
    const sorted = strictestFirst(all.filter(isOpen))
    // A storm must not bury a roll call whose answer the user wants to change.
    const pinned = sorted.filter(
      (alarm) => alarm.needsHelp || (isRollCall(alarm) && alarm.priority === 'urgent'),
    )
    return [...new Set([...pinned.filter(isWaiting), ...pinned, ...waiting, ...sorted])]
  }, [all, waiting])
  const uncleared = useTakenAlarms().alarms
  const silences = useSilences()
  const closed = all.filter((alarm) => !isOpen(alarm) && !uncleared.includes(alarm)).slice(0, pageAlarms)
  const recent = useQuery({
    queryKey: ['recent alarms', connects],
    queryFn: async () => (await store?.load({ state: 'all' }))?.alarms.length ?? 0,
    gcTime: 0,
  })
  const [onScreen, setOnScreen] = useState<readonly string[]>([])
  const report = useCallback<OnScreenListener>((content, isOnScreen) => {
    setOnScreen((known) => {
      if (known.includes(content) === isOnScreen) return known
      return isOnScreen ? [...known, content] : known.filter((each) => each !== content)
    })
  }, [])
  const batchable = open.filter((alarm) => isBatchable(alarm) && (isRinging(alarm) || isCleared(alarm)))
  return (
    <>
      <header className={layout.top}>
        <BackButton channel="" onClick={onBack} />
        <div className={layout.topText}>
          <h2>{t`Alarms`}</h2>
        </div>
        <ReportLink />
      </header>
      {recent.isError && (isConnected || all.length === 0) && (
        <FailureAlert error={recent.error} onRetry={() => void recent.refetch()} />
      )}
      {all.length + silences.length > 0 ? (
        <div className={css.page}>
          <Section title={t`Open (${{ count: formatNumber(open.length) }})`} alarms={open} report={report} />
          {open.length === 0 && <p className={css.hint}>{t`No open alarms`}</p>}
          {uncleared.length > 0 && (
            <Section title={t`Taken, not cleared`} alarms={uncleared} report={report} />
          )}
          {silences.length > 0 && (
            <section aria-label={silencesTitle(silences)}>
              <h3>{silencesTitle(silences)}</h3>
              <SilenceList silences={silences} showsChannel />
            </section>
          )}
          {closed.length > 0 && <Section title={t`Recently closed`} alarms={closed} report={report} />}
        </div>
      ) : recent.isPending ? (
        <Loading label={t`Loading…`} />
      ) : (
        recent.isSuccess && (
          <div className={frame.empty}>
            <BellIcon />
            <h2>{t`No alarms`}</h2>
            <p>{t`An alarm is a message that asks for acknowledgement. To send one, select “Alarm” or “+” beside the message field.`}</p>
          </div>
        )
      )}
      {batchable.length > 1 && (
        <Batch alarms={batchable.filter((alarm) => onScreen.includes(contentKey(alarm)))} />
      )}
    </>
  )
}

function Section({ title, alarms, report }: { title: string; alarms: Alarm[]; report: OnScreenListener }) {
  const [count, setCount] = useState(pageAlarms)
  return (
    <section aria-label={title}>
      <h3>{title}</h3>
      <ul className={css.alarms}>
        {alarms.slice(0, count).map((alarm, index) => (
          <Row key={alarm.key} alarm={alarm} position={index} report={report} />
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

const Row = memo(function Row({
  alarm,
  position,
  report,
}: {
  alarm: Alarm
  position: number
  report: OnScreenListener
}) {
  const row = useRef<HTMLLIElement>(null)
  useOnScreen(row, isBatchable(alarm) ? contentKey(alarm) : null, report)
  return (
    <li ref={row}>
      <ListedAlarm alarm={alarm} position={position}>
        {alarm.canManage && (
          <button type="button" onClick={() => showRecipients(alarm)}>
            {t`Recipients`}
          </button>
        )}
      </ListedAlarm>
    </li>
  )
})

function Batch({ alarms }: { alarms: readonly Alarm[] }) {
  const store = useContext(AlarmsContext)
  const acknowledge = () => {
    for (const alarm of alarms) store?.answers.send(alarm, 'acknowledge')
  }
  return (
    <footer className={`${css.batch} ${buttons.buttons}`}>
      <p>{t`Alarms that wait for anyone are closed in your name, and do not escalate.`}</p>
      <button type="button" data-kind="primary" aria-disabled={alarms.length === 0} onClick={acknowledge}>
        {t`Acknowledge all on screen (${{ count: formatNumber(alarms.length) }})`}
      </button>
    </footer>
  )
}
