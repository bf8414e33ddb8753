import { addDays } from '@holdfast/api/contract/date-text'
import type { DutyPlan } from '@holdfast/api/contract/duty'
import { t } from '@lingui/core/macro'
import type { ReactNode } from 'react'
import { dateTitle } from '../../../../../live/duty/zoned-time.ts'
import css from './grid.module.css'
import { hoursText, type Position, weeksOf } from './layout.ts'

interface PlanTableProps {
  plan: DutyPlan
  /** In the role's time zone. */
  today: string
  /** Replaces the text of each cell. */
  renderCell?: (position: Position) => ReactNode
}

export function PlanTable({ plan: { startsOn, rows }, today, renderCell }: PlanTableProps) {
  return (
    <section className={css.scroller} aria-label={t`Days of the cycle`} tabIndex={renderCell ? undefined : 0}>
      <table className={css.table}>
        {weeksOf(rows[0]?.cells.length ?? 0).map((days) => (
          <tbody key={days[0]}>
            <tr>
              <td className={css.corner} />
              {days.map((day) => (
                <th
                  key={day}
                  scope="col"
                  aria-current={addDays(startsOn, day) === today ? 'date' : undefined}
                >
                  {dateTitle(addDays(startsOn, day))}
                </th>
              ))}
            </tr>
            {[...rows.entries()].map(([row, shift]) => (
              <tr key={row}>
                <th scope="row">
                  <bdi>{shift.name}</bdi> <small>{hoursText(shift)}</small>
                </th>
                {days.map((day) => (
                  <td key={day}>{renderCell ? renderCell({ row, day }) : <bdi>{shift.cells[day]}</bdi>}</td>
                ))}
              </tr>
            ))}
          </tbody>
        ))}
      </table>
    </section>
  )
}
