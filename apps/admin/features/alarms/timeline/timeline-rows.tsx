'use client'
import type { TimelinePerson } from '@holdfast/api/contract/alarm-timeline'
import { plural, t } from '@lingui/core/macro'
import { Fragment, useState } from 'react'
import { formatDate, formatList, formatTimeWithSeconds } from '../../../lib/format.ts'
import { shownName } from '../../../lib/text/shown-name.ts'
import type { Row } from './rows.ts'
import { detailsOf, titleOf } from './timeline-text.ts'

const pageRows = 200
/** More people are counted, and listed on demand. */
const namedPeople = 4

interface RowsProps {
  rows: readonly Row[]
  people: readonly TimelinePerson[]
}

export function TimelineRows({ rows, people }: RowsProps) {
  const [count, setCount] = useState(pageRows)
  const days = Map.groupBy(rows.slice(0, count), ({ event }) => formatDate(event.at))
  return (
    <>
      {[...days].map(([day, own]) => (
        <Fragment key={day}>
          <h3>{day}</h3>
          <ol aria-label={day}>
            {own.map((row) => (
              <EventRow
                key={JSON.stringify({ ...row.event, people: row.event.people[0], times: 0, lastAt: 0 })}
                row={row}
                people={people}
              />
            ))}
          </ol>
        </Fragment>
      ))}
      {rows.length > count && (
        <button type="button" onClick={() => setCount(count * 4)}>{t`Show more`}</button>
      )}
    </>
  )
}

function EventRow({ row: { event, lastAt }, people }: { row: Row } & Pick<RowsProps, 'people'>) {
  const [time, lastTime] = [formatTimeWithSeconds(event.at), formatTimeWithSeconds(lastAt)]
  const names = [...new Set(event.people)].map((index) => shownName(people[index]?.displayName ?? ''))
  const details = detailsOf(event, people)
  return (
    <li data-event={event.event}>
      <time dateTime={new Date(event.at).toISOString()}>
        {time}
        {lastTime !== time && <span>–{lastTime}</span>}
      </time>
      <div>
        <strong>{titleOf(event)}</strong>
        <Names names={names} />
        {details.length > 0 && <small dir="auto">{details.join(' · ')}</small>}
      </div>
    </li>
  )
}

function Names({ names }: { names: string[] }) {
  const [isOpen, setOpen] = useState(false)
  const text = () => <p dir="auto">{formatList([...names].sort((a, b) => a.localeCompare(b)))}</p>
  if (names.length <= namedPeople) return names.length === 0 ? null : text()
  return (
    <details onToggle={({ currentTarget }) => setOpen(currentTarget.open)}>
      <summary>{plural(names.length, { one: '# person', other: '# people' })}</summary>
      {isOpen && text()}
    </details>
  )
}
