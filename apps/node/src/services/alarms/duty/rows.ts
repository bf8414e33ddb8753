/** The 1 model of a plan: rows of cells that repeat. A stored cycle and weekly shifts both become rows. */
import { dateOf, dayOf } from '@holdfast/api/contract/date-text'
import { type DutyShift, weekdays } from '@holdfast/api/contract/duty'
import { dutyLimits } from '@holdfast/api/contract/duty-limits'
import type { Cycle, DutyRole } from '../../../state/duty/roles.ts'
import { dayAt, instantOf } from './zoned-time.ts'

export interface Row {
  from: string
  to: string
  /** The row is empty before this day. -Infinity: it has no start. */
  firstDay: number
  /** The length of its cycle. */
  days: number
  /** The IDs of the people and groups whose shift starts on a day, from `firstDay` on. */
  cell(day: number): readonly string[]
}

type Plan = Pick<DutyRole, 'timeZone' | 'shifts' | 'cycle'>

const modulo = (value: number, length: number): number => ((value % length) + length) % length
const gcd = (a: number, b: number): number => (b === 0 ? a : gcd(b, a % b))
const lcm = (a: number, b: number): number => (a / gcd(a, b)) * b
/** 0 for Monday. Day 0 was a Thursday. */
const weekdayOf = (day: number): number => modulo(day + 3, weekdays.length)

/** Each shift keeps its own cycle, because the common cycle of several rotations can last millions of days. */
function rowOfShift({ days, from, to, people, rotation }: DutyShift): Row {
  const isWorked = weekdays.map((each) => days.includes(each))
  const firstDay = rotation ? dayOf(rotation.startsOn) : -Infinity
  const turns = rotation ? people.map((id) => [id]) : [people]
  const turnOf = (day: number) => (rotation ? Math.floor((day - firstDay) / rotation.everyDays) : 0)
  return {
    ...{ from, to, firstDay },
    days: lcm(weekdays.length, turns.length * (rotation?.everyDays ?? 1)),
    cell: (day) => (isWorked[weekdayOf(day)] && turns[turnOf(day) % turns.length]) || [],
  }
}

export function rowsOf({ shifts, cycle }: Plan): Row[] {
  if (cycle === undefined) return shifts.map(rowOfShift)
  const firstDay = dayOf(cycle.startsOn)
  return cycle.rows.map(({ from, to, cells }) => ({
    ...{ from, to, firstDay },
    days: cells.length,
    cell: (day) => cells[(day - firstDay) % cells.length] ?? [],
  }))
}

export const endOfShift = ({ from, to }: Row, day: number, timeZone: string): number =>
  instantOf(to > from ? day : day + 1, to, timeZone)

/**
 * The plan as 1 grid with the same holders from `now` on. It starts with the current pass of the cycle.
 * @returns null if the grid would exceed the limits, or if a row has yet to begin and another begins on a different day
 */
export function gridOf(plan: Plan, now: number): Cycle | null {
  const rows = rowsOf(plan)
  const today = dayAt(now, plan.timeZone)
  if (rows.length === 0) return { startsOn: dateOf(today - weekdayOf(today)), rows: [] }
  const isRunning = (day: number) =>
    rows.some(
      (row) => day >= row.firstDay && row.cell(day).length > 0 && endOfShift(row, day, plan.timeZone) > now,
    )
  const currentDay = [today - 2, today - 1].find(isRunning) ?? today
  const days = rows.reduce((length, row) => Math.min(lcm(length, row.days), dutyLimits.cycleDays + 1), 1)
  if (days > dutyLimits.cycleDays) return null
  const latest = Math.max(...rows.map(({ firstDay }) => firstDay))
  if (latest > currentDay && rows.some(({ firstDay }) => firstDay !== latest)) return null
  const anchor = latest === -Infinity ? currentDay - weekdayOf(currentDay) : latest
  const start = Math.max(anchor, currentDay - modulo(currentDay - anchor, days))
  // Weekly shifts with the same hours share a row.
  const groups = plan.cycle
    ? rows.map((row) => [row])
    : [...Map.groupBy(rows, ({ from, to }) => `${from}-${to}`).values()]
  const merged = groups.map((group, index) => {
    const { from, to } = group[0] as Row
    const cellOn = (day: number) => [...new Set(group.flatMap((row) => row.cell(day)))]
    const cells = Array.from({ length: days }, (_, offset) => cellOn(start + offset))
    return { name: plan.cycle?.rows[index]?.name ?? '', from, to, cells }
  })
  const grid = { startsOn: dateOf(start), rows: merged }
  return entryCount(grid) > dutyLimits.planEntries ? null : grid
}

export const entryCount = ({ rows }: Cycle): number => rows.flatMap(({ cells }) => cells.flat()).length
