/** The grid wraps after each week, so that a cycle of 28 days needs no horizontal scrolling on a desktop. */
import type { DutyPlan } from '@holdfast/api/contract/duty'
import { zonedTime } from '../../../../../live/duty/zoned-time.ts'

export type PlanRow = DutyPlan['rows'][number]

export interface Position {
  row: number
  day: number
}

export const weekDays = 7

/** The days of each line of the grid. */
export const weeksOf = (days: number): number[][] =>
  Array.from({ length: Math.ceil(days / weekDays) }, (_, week) =>
    Array.from(
      { length: Math.min(weekDays, days - week * weekDays) },
      (_day, index) => week * weekDays + index,
    ),
  )

/** The cell above or below, which may be in another week. */
export function verticalNeighbour({ row, day }: Position, step: 1 | -1, rows: number): Position {
  const weeks = Math.floor((row + step) / rows)
  return { row: row + step - weeks * rows, day: day + weeks * weekDays }
}

const timeText = (time: string): string =>
  time === '' ? '' : zonedTime(Date.parse(`1970-01-01T${time}Z`), 'UTC')
export const hoursText = ({ from, to }: Pick<PlanRow, 'from' | 'to'>): string =>
  `${timeText(from)}–${timeText(to)}`
