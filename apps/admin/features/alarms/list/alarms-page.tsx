'use client'
import { faultLimits, sumOfCounts } from '@holdfast/api/contract/fault-list'
import { t } from '@lingui/core/macro'
import { BellIcon } from '@patternfly/react-icons/dist/esm/icons/bell-icon'
import { useCallback, useContext, useEffect, useRef, useState } from 'react'
import layout from '../../../components/chat/messages.module.css'
import { TextButton } from '../../../components/chat/text-button.tsx'
import { FailureAlert } from '../../../components/failures/failure-alert.tsx'
import { useIsPhone } from '../../../components/hooks/use-media.ts'
import { formatNumber } from '../../../lib/format.ts'
import { contentKey } from '../../../live/alarms/alarm.ts'
import { AlarmsContext } from '../../../live/alarms/use-alarms.ts'
import { useSilences } from '../../../live/alarms/use-silences.ts'
import { BackButton } from '../../messaging/panes/back-button.tsx'
import frame from '../../messaging/panes/frame.module.css'
import { Loading } from '../../messaging/panes/nothing-open.tsx'
import buttons from '../card/alarms.module.css'
import type { Fault } from '../card/fault.ts'
import { SilenceList, silencesTitle } from '../duty/silence-list.tsx'
import { RaiseAlarmButton } from '../policy/entry-points.tsx'
import { ReportLink } from '../report/report-link.tsx'
import { FaultRows, isBatchable } from './fault-rows.tsx'
import css from './list.module.css'
import { changeList, filtersOf, isFiltered, type ListAddress, useListAddress } from './list-address.ts'
import { ListFilters, listName, StateTabs } from './list-filters.tsx'
import { type Faults, useFaults } from './use-faults.ts'
import type { OnScreenListener } from './use-on-screen.ts'

const pageRows = faultLimits.defaultRows

/** A wall display starts from a bookmark, which must therefore have the search words. */
function showWall({ state, text }: ListAddress): void {
  changeList({ wall: 1, text, state: state === 'ended' ? undefined : state })
  void document.documentElement.requestFullscreen?.().catch(() => {})
}

/** The operator's list: the faults of the user's channels, and their history. */
export function AlarmsPage({ onBack }: { onBack: () => void }) {
  const address = useListAddress()
  const isPhone = useIsPhone()
  const { state, page, before } = address
  const place = state === 'ended' ? { before } : { offset: (page - 1) * pageRows }
  const list = useFaults({ ...filtersOf(address), ...place, limit: pageRows, withSources: true })
  const { faults } = list
  const [onScreen, setOnScreen] = useState<readonly string[]>([])
  const report = useCallback<OnScreenListener>((content, isOnScreen) => {
    setOnScreen((known) => {
      if (known.includes(content) === isOnScreen) return known
      return isOnScreen ? [...known, content] : known.filter((each) => each !== content)
    })
  }, [])
  const batchable = faults.filter(isBatchable)
  const scroller = useRef<HTMLDivElement>(null)
  const addressKey = JSON.stringify(address)
  // biome-ignore lint/correctness/useExhaustiveDependencies: each selection starts at its first row
  useEffect(() => void scroller.current?.scrollTo(0, 0), [addressKey])
  return (
    <>
      <header className={layout.top}>
        <BackButton channel="" onClick={onBack} />
        <div className={layout.topText}>
          <h2>{t`Alarms`}</h2>
        </div>
        {isPhone ? (
          <RaiseAlarmButton listsChannels />
        ) : (
          <TextButton onClick={() => showWall(address)}>{t`Wall view`}</TextButton>
        )}
        <ReportLink />
      </header>
      <StateTabs address={address} counts={list.counts} />
      <div ref={scroller} className={css.page} aria-busy={list.isLoading}>
        <ListFilters address={address} sources={list.sources} />
        <FailureAlert error={list.error} onRetry={list.retry} />
        {list.isPartial && (
          <p className={css.partial}>
            {t`The node has not sent the list. Only the unacknowledged alarms that this browser knows are shown.`}
          </p>
        )}
        <FaultRows key={addressKey} label={listName(state)} faults={faults} onScreen={report} />
        {faults.length === 0 && <Empty address={address} list={list} />}
        <Pages address={address} list={list} />
        {(state === undefined || state === 'silenced') && <Silences address={address} faults={faults} />}
      </div>
      {batchable.length > 1 && (
        <Batch
          faults={batchable.filter((fault) => onScreen.includes(contentKey(fault)))}
          onDone={() => scroller.current?.querySelector('ul')?.focus({ preventScroll: true })}
        />
      )}
    </>
  )
}

function Empty({ address, list }: { address: ListAddress; list: Faults }) {
  if (list.isLoading) return <Loading label={t`Loading…`} />
  if (list.isPartial) return null
  if (list.next !== undefined)
    return (
      <p
        className={css.hint}
      >{t`No alarm of this period matches. Older alarms have not been searched yet.`}</p>
    )
  if (isFiltered(address)) return <p className={css.hint}>{t`No alarm matches these filters.`}</p>
  if (address.state !== undefined || address.page > 1) return <p className={css.hint}>{t`No alarms`}</p>
  return (
    <div className={frame.empty}>
      <BellIcon />
      <h2>{t`No active alarms`}</h2>
      <p>{t`An alarm is a message that rings until someone acknowledges it. You can raise one in any conversation.`}</p>
    </div>
  )
}

/** The buttons stay mounted and focusable at either end. */
function Pages({
  address: { state, page, before },
  list: { counts, next },
}: {
  address: ListAddress
  list: Faults
}) {
  const step = (label: string, changes: Partial<ListAddress> | false) => (
    <TextButton aria-disabled={!changes} onClick={() => changes && changeList(changes)}>
      {label}
    </TextButton>
  )
  if (state === 'ended')
    return (
      (before ?? next) !== undefined && (
        <nav className={css.pages} aria-label={t`Pages`}>
          {step(t`Newest alarms`, before !== undefined && {})}
          {step(t`Older alarms`, next !== undefined && { before: next })}
        </nav>
      )
    )
  const count = state ? counts[state] : sumOfCounts(counts)
  const pages = Math.max(1, Math.ceil(count / pageRows))
  if (pages === 1 && page === 1) return null
  return (
    <nav className={css.pages} aria-label={t`Pages`}>
      {step(t`Previous page`, page > 1 && { page: Math.min(page - 1, pages) })}
      <span>{t`Page ${{ page: formatNumber(page) }} of ${{ pages: formatNumber(pages) }}`}</span>
      {step(t`Next page`, page < pages && { page: page + 1 })}
    </nav>
  )
}

/** A silence is listed even if it covers no fault now, because it would cover the next one. A shelved fault that has a row is not listed again. */
function Silences({
  address: { conversation, source },
  faults,
}: {
  address: ListAddress
  faults: readonly Fault[]
}) {
  const silences = useSilences().filter(
    (each) =>
      !(each.shelved && faults.some(({ silence }) => silence?.id === each.id)) &&
      (conversation === undefined || each.channel === conversation) &&
      (source === undefined || each.source === null || each.source.id === source),
  )
  if (silences.length === 0) return null
  return (
    <section aria-label={silencesTitle(silences)}>
      <h3>{silencesTitle(silences)}</h3>
      <SilenceList silences={silences} showsChannel />
    </section>
  )
}

function Batch({ faults, onDone }: { faults: readonly Fault[]; onDone: () => void }) {
  const store = useContext(AlarmsContext)
  const acknowledge = () => {
    for (const fault of faults) store?.answers.send(fault, 'acknowledge')
    if (faults.length > 0) onDone()
  }
  return (
    <footer className={`${css.batch} ${buttons.buttons}`}>
      <p>{t`Alarms that wait for anyone are taken in your name, and do not escalate.`}</p>
      <button
        type="button"
        data-guarded
        data-kind="primary"
        aria-disabled={faults.length === 0}
        onClick={acknowledge}
      >
        {t`Acknowledge all on screen (${{ count: formatNumber(faults.length) }})`}
      </button>
    </footer>
  )
}
