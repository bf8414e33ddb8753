'use client'
import { activeFaultStates, sumOfCounts } from '@holdfast/api/contract/fault-list'
import { plural, t } from '@lingui/core/macro'
import { useCallback, useState } from 'react'
import { TextButton } from '../../../../components/chat/text-button.tsx'
import { useNow } from '../../../../components/hooks/use-now.ts'
import { formatDate, formatNumber, formatTimeWithSeconds } from '../../../../lib/format.ts'
import { useSilences } from '../../../../live/alarms/use-silences.ts'
import { EntryText } from '../../../../live/use-entry-text.ts'
import { AlarmState } from '../../card/alarm-state.tsx'
import { type Fault, stateOfFault } from '../../card/fault.ts'
import { StateLabel, stateNames } from '../../card/state-label.tsx'
import { SilenceNames, silencesTitle } from '../../duty/silence-list.tsx'
import { changeList, filtersOf, isFiltered, useListAddress } from '../list-address.ts'
import { OriginText } from '../listed-alarm.tsx'
import { useFaults } from '../use-faults.ts'
import { useWakeLock } from './use-wake-lock.ts'
import { useWallWarning } from './use-wall-warning.ts'
import css from './wall.module.css'

/** More than fit on a screen in portrait orientation. */
const maxRows = 30
/** The height of a row in `wall.module.css`, with its gap. */
const rowEm = 3.75
/** A longer text gets a smaller font. */
const shortCharacters = 60

function leave(): void {
  if (document.fullscreenElement) void document.exitFullscreen().catch(() => {})
  changeList({ wall: undefined })
}

/** The active faults for a screen that is read from a distance. Alarms are answered in the banner above it. */
export function WallPage() {
  const address = useListAddress()
  const state = address.state === 'ended' ? undefined : address.state
  const list = useFaults({ ...filtersOf(address), state, limit: maxRows })
  const { faults, counts, isLoading } = list
  const warning = useWallWarning(list)
  const silences = useSilences()
  const [capacity, setCapacity] = useState(maxRows)
  const measure = useCallback((element: HTMLDivElement) => {
    const observer = new ResizeObserver(() => {
      const rowPx = rowEm * Number.parseFloat(getComputedStyle(element).fontSize)
      setCapacity(Math.max(1, Math.floor(element.clientHeight / rowPx)))
    })
    observer.observe(element)
    return () => observer.disconnect()
  }, [])
  useWakeLock()
  const shown = faults.slice(0, capacity)
  const hidden = Math.max(faults.length, state ? counts[state] : sumOfCounts(counts)) - shown.length
  return (
    <section className={css.wall} aria-label={t`Alarms`} data-stale={warning?.isStale === true}>
      <header>
        <h1>{t`Alarms`}</h1>
        {activeFaultStates.map((each) => (
          <p key={each} className={css.count} data-state={counts[each] > 0 ? each : undefined}>
            <b>{formatNumber(counts[each])}</b> {stateNames[each]}
          </p>
        ))}
        <Clock />
      </header>
      {warning && (
        <div role="alert" className={css.warning}>
          <strong>{warning.title}</strong> {warning.text}
        </div>
      )}
      <div ref={measure} className={css.rows}>
        <ul>
          {shown.map((fault) => (
            <Row key={fault.key} fault={fault} />
          ))}
        </ul>
        {faults.length === 0 && !isLoading && warning === null && (
          <p className={css.empty}>
            {isFiltered(address) || state ? t`No alarm matches these filters.` : t`No active alarms`}
          </p>
        )}
      </div>
      <footer>
        {hidden > 0 && <strong>{plural(hidden, { one: '# more alarm', other: '# more alarms' })}</strong>}
        {(isFiltered(address) || state) && <strong>{t`Filters are set`}</strong>}
        <p>
          {silences.length > 0 && `${silencesTitle(silences)}: `}
          <SilenceNames silences={silences} />
        </p>
        <TextButton onClick={leave}>{t`Exit wall view`}</TextButton>
      </footer>
    </section>
  )
}

function Clock() {
  const now = useNow()
  return (
    <p role="timer" className={css.clock}>
      {formatDate(now)} <b>{formatTimeWithSeconds(now)}</b>
    </p>
  )
}

const Row = ({ fault }: { fault: Fault }) => (
  <li data-state={stateOfFault(fault)} data-priority={fault.priority}>
    <StateLabel fault={fault} />
    <p className={css.text} data-long={fault.text.length > shortCharacters}>
      <bdi>
        <EntryText text={fault.text} of={fault} />
      </bdi>
    </p>
    <AlarmState
      alarm={fault}
      origin={
        <span>
          <OriginText alarm={fault} />
        </span>
      }
    />
  </li>
)
