/** Turns a role's plan and overrides into periods. Shifts follow the wall clock, so a night shift can last 7, 8 or 9 hours. */
import type { DutySource } from '@holdfast/api/contract/duty'
import type { DutyRole } from '../../../state/duty/roles.ts'
import { endOfShift, rowsOf } from './rows.ts'
import { dayAt, instantOf } from './zoned-time.ts'

/** `people` are sorted IDs; none: a gap. */
export interface Period {
  from: number
  until: number
  people: string[]
  source: DutySource
}

type Plan = Pick<DutyRole, 'timeZone' | 'shifts' | 'cycle' | 'overrides'>

interface Span {
  from: number
  until: number
  people: readonly string[]
}

function* plannedShifts(plan: Plan, from: number, until: number): Generator<Span> {
  const [rows, { timeZone }] = [rowsOf(plan), plan]
  if (rows.length === 0) return
  const last = dayAt(until, timeZone)
  // A skipped hour before midnight can move the end of a shift to the day after next.
  for (let day = dayAt(from, timeZone) - 2; day <= last; day++)
    for (const row of rows) {
      const people = day < row.firstDay ? [] : row.cell(day)
      if (people.length > 0)
        yield { from: instantOf(day, row.from, timeZone), until: endOfShift(row, day, timeZone), people }
    }
}

/**
 * Consecutive periods that cover the range. The people of all shifts hold the role, and the overrides apply to them from the oldest
 * to the newest. An override without an available person has no effect.
 * @param membersOf the people whom an ID in a cell stands for
 */
export function periodsOf(
  plan: Plan,
  from: number,
  until: number,
  isAvailable: (personId: string) => boolean,
  membersOf: (id: string) => readonly string[] = (id) => [id],
): Period[] {
  const shifts = [...plannedShifts(plan, from, until)]
  const overrides = plan.overrides
    .filter(({ people }) => people.some(isAvailable))
    .map((each) => ({ ...each, until: each.until ?? Infinity }))
  const inner = [...shifts, ...overrides]
    .flatMap((span) => [span.from, span.until])
    .filter((at) => at > from && at < until)
  const starts = [...new Set([from, ...inner])].sort((a, b) => a - b)
  const periods: Period[] = []
  for (const [index, start] of starts.entries()) {
    const applies = (span: Span) => span.from <= start && start < span.until
    // Unavailable people are removed last, so that a cover can replace them.
    let named = shifts.filter(applies).flatMap((shift) => shift.people.flatMap((id) => membersOf(id)))
    let source: DutySource = 'plan'
    for (const { people, replaces, isTaken } of overrides.filter(applies)) {
      if (replaces !== undefined && !named.includes(replaces)) continue
      named = replaces === undefined ? people : [...named.filter((id) => id !== replaces), ...people]
      source = isTaken ? 'taken' : 'override'
    }
    const people = [...new Set(named)].filter(isAvailable).sort()
    const period = { from: start, until: starts[index + 1] ?? until, people, source }
    const previous = periods.at(-1)
    if (previous?.source === source && hasSamePeople(previous, period)) previous.until = period.until
    else periods.push(period)
  }
  return periods
}

const hasSamePeople = (a: Period, b: Period): boolean => a.people.join() === b.people.join()

/** The periods from the first change of the holders on. */
export function afterHandover(periods: readonly Period[]): Period[] {
  const index = periods.findIndex((each) => !hasSamePeople(each, periods[0] ?? each))
  return index < 0 ? [] : periods.slice(index)
}

/** The first pair of simultaneous periods that satisfies `test`. Both lists cover the same range. */
export function firstOverlap(
  first: readonly Period[],
  second: readonly Period[],
  test: (a: Period, b: Period) => boolean,
): { from: number; until: number; periods: [Period, Period] } | undefined {
  for (const a of first)
    for (const b of second) {
      const [from, until] = [Math.max(a.from, b.from), Math.min(a.until, b.until)]
      if (from < until && test(a, b)) return { from, until, periods: [a, b] }
    }
  return undefined
}

export const firstDifference = (before: readonly Period[], after: readonly Period[]) =>
  firstOverlap(before, after, (a, b) => !hasSamePeople(a, b))
