'use client'
import { t } from '@lingui/core/macro'
import { type CSSProperties, type ReactNode, useState } from 'react'
import { Popup } from '../../../../components/chat/popup.tsx'
import { nodeNow } from '../../../../lib/clock.ts'
import { formatNumber } from '../../../../lib/format.ts'
import { dateTitle, dayMs, weekdayTitle, zonedDateTime, zonedTime } from '../../../../live/duty/zoned-time.ts'
import css from './calendar.module.css'
import { type Day, type Placed, type Span, shiftsOn, weekDays } from './layout.ts'
import type { Range } from './navigation.tsx'

/** Without red and amber, which mark alarms and gaps. Neighbours are far apart. */
const hues = [205, 130, 280, 25, 170, 325, 240, 75]

export interface Shift extends Span {
  /** Shifts with the same group have the same colour; null: a gap. */
  group: string | null
  title: string
  /** A few letters, for the month on a phone. */
  initials: string
  /** Such as "Override". */
  note?: string | undefined
  isMine?: boolean
  /** The content of its popup, below the times. */
  details(span: Span, close: () => void): ReactNode
}

interface GridProps {
  range: Range
  days: readonly Day[]
  shifts: readonly Shift[]
  /** For a day without shifts. */
  emptyText: string
}

/** A week is 7 columns, or in a narrow space an agenda. */
export function Grid({ range, days, shifts, emptyText }: GridProps) {
  // Colours are assigned in the order of appearance, because a hash would often give 2 of 4 crews the same one.
  const [groups] = useState<string[]>([])
  for (const { group } of shifts) if (group !== null && !groups.includes(group)) groups.push(group)
  // The previous days stay until the next ones arrive.
  const isMonth = days.length > weekDays
  return (
    <div className={css.calendar} data-view={isMonth ? 'month' : 'week'}>
      <div className={css.days}>
        {isMonth &&
          days.slice(0, weekDays).map(({ date }, index) => (
            <span key={date} className={css.weekday} aria-hidden>
              {weekdayTitle(index)}
            </span>
          ))}
        {days.map((day, index) => {
          const starting = shiftsOn(day, shifts, index === 0 && !isMonth)
          // The morning after a night shift is not a free day.
          const placed = starting.length > 0 ? starting : shiftsOn(day, shifts, true)
          return (
            <div
              key={day.date}
              className={css.day}
              data-today={day.date === range.today}
              data-outside={isMonth && day.date.slice(0, 7) !== range.date.slice(0, 7)}
            >
              <h4 aria-label={dateTitle(day.date)}>
                <span>{isMonth ? formatNumber(Number(day.date.slice(8))) : dateTitle(day.date)}</span>{' '}
                {!isMonth && day.until - day.from !== dayMs && <small>{t`Clock change`}</small>}
              </h4>
              {placed.length === 0 && !isMonth && <p>{emptyText}</p>}
              <ul>
                {placed.map((each) => (
                  <li key={`${each.shift.group} ${each.span.from}`}>
                    <Item
                      {...each}
                      hue={hues[groups.indexOf(each.shift.group ?? '') % hues.length]}
                      timeZone={range.timeZone}
                    />
                  </li>
                ))}
              </ul>
            </div>
          )
        })}
      </div>
    </div>
  )
}

type ItemProps = Placed<Shift> & { hue: number | undefined; timeZone: string | undefined }

function Item({ shift, span, part, hue, timeZone }: ItemProps) {
  const [from, until] = [zonedTime(span.from, timeZone), zonedTime(span.until, timeZone)]
  const hours = {
    whole: `${from}–${until}`,
    start: t`from ${{ time: from }}`,
    middle: t`All day`,
    end: t`until ${{ time: until }}`,
  }[part]
  const now = nodeNow()
  return (
    <Popup
      label={shift.title}
      align="start"
      trigger={(props) => (
        <button
          type="button"
          {...props}
          className={css.shift}
          style={{ '--hue': hue } as CSSProperties}
          data-gap={shift.group === null}
          data-mine={shift.isMine}
          data-past={span.until <= now}
          data-changed={shift.note !== undefined}
          aria-current={span.from <= now && now < span.until && 'time'}
          aria-label={[shift.title, hours, shift.note].filter(Boolean).join(', ')}
        >
          <b>{shift.title}</b>
          <abbr>{shift.initials}</abbr>
          <small>
            <span>{hours}</span> {shift.note && <span className={css.note}>{shift.note}</span>}
          </small>
        </button>
      )}
    >
      {(close) => (
        <div className={css.details}>
          <strong>
            {zonedDateTime(span.from, timeZone)} – {zonedDateTime(span.until, timeZone)}
          </strong>
          {shift.details(span, close)}
        </div>
      )}
    </Popup>
  )
}

/** "Anna Berg" is AB. */
export const initialsOf = (name: string): string =>
  (name.match(/(?<![\p{L}\p{M}\p{N}])[\p{L}\p{N}]/gu) ?? []).slice(0, 2).join('').toUpperCase()
