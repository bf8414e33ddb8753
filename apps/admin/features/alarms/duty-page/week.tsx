'use client'
import type { DutyCalendar, DutyPeriod } from '@holdfast/api/contract/duty'
import { t } from '@lingui/core/macro'
import { useSession } from '../../../session/use-session.ts'
import { holderNames, sourceTitles } from '../duty/duty-text.ts'
import { dateTitle, dayMs, zonedTime } from '../duty/zoned-time.ts'
import { wholePeriod } from './periods.ts'
import css from './week.module.css'

const ticksMs = [0, 0.25, 0.5, 0.75].map((share) => share * dayMs)

interface WeekProps {
  calendar: DutyCalendar
  onSelect: ((period: DutyPeriod) => void) | undefined
}

/** 1 timeline per day; in a narrow space, an agenda. Widths are shares of the day, which can have 23 or 25 h. */
export function Week({ calendar: { days, role }, onSelect }: WeekProps) {
  const { personId } = useSession()
  const time = (at: number) => zonedTime(at, role.timeZone)
  return (
    <div className={css.week}>
      <div className={css.axis} aria-hidden>
        {ticksMs.map((ms) => (
          <span key={ms}>{zonedTime(ms, 'UTC')}</span>
        ))}
      </div>
      {days.map((day) => (
        <div key={day.date} className={css.day}>
          <h4>
            {dateTitle(day.date)} {day.until - day.from !== dayMs && <small>{t`Clock change`}</small>}
          </h4>
          <ul>
            {day.periods.map((period, index) => {
              const { from, until, people, source } = period
              const share = (until - from) / (day.until - day.from)
              const start = index === 0 && from > day.from ? t`Now` : time(from)
              const hours = share === 1 ? t`All day` : `${start}–${time(until)}`
              const detail = source === 'plan' ? hours : `${hours} · ${sourceTitles[source]}`
              return (
                <li key={until} style={{ inlineSize: `${share * 100}%` }}>
                  <button
                    type="button"
                    data-kind={people.length === 0 ? 'gap' : source}
                    data-mine={people.some(({ id }) => id === personId)}
                    title={`${holderNames(people)}, ${detail}`}
                    disabled={!onSelect}
                    onClick={() => onSelect?.(wholePeriod(days, period))}
                  >
                    <b>{holderNames(people)}</b> <small>{detail}</small>
                  </button>
                </li>
              )
            })}
          </ul>
        </div>
      ))}
      {onSelect && <p>{t`Select a period to add an override.`}</p>}
    </div>
  )
}
