/** The evaluator of 0.4.0, unchanged. Tests compare the current one with it, and use it as an edge node of that version. */
import { dayOf } from '@holdfast/api/contract/date-text'
import { type DutyShift, weekdays } from '@holdfast/api/contract/duty'
import type { DutyRole } from '../../../state/duty/roles.ts'
import type { Period } from './schedule.ts'
import { dayAt, instantOf } from './zoned-time.ts'

type Plan = Pick<DutyRole, 'timeZone' | 'shifts' | 'overrides'>

function peopleOn(day: number, { days, people, rotation }: DutyShift): string[] {
  // Day 0 was a Thursday.
  if (!days.some((each) => weekdays.indexOf(each) === (day + 3) % 7)) return []
  if (rotation === undefined) return people
  const turn = Math.floor((day - dayOf(rotation.startsOn)) / rotation.everyDays)
  return turn < 0 ? [] : people.slice(turn % people.length).slice(0, 1)
}

function* plannedShifts({ timeZone, shifts }: Plan, from: number, until: number): Generator<Period> {
  if (shifts.length === 0) return
  const last = dayAt(until, timeZone)
  // A skipped hour before midnight can move the end of a shift to the day after next.
  for (let day = dayAt(from, timeZone) - 2; day <= last; day++)
    for (const shift of shifts) {
      const people = peopleOn(day, shift)
      if (people.length === 0) continue
      const end = instantOf(shift.to > shift.from ? day : day + 1, shift.to, timeZone)
      yield { from: instantOf(day, shift.from, timeZone), until: end, people, source: 'plan' }
    }
}

/** Consecutive periods that cover the range. The newest override with an available person wins, and otherwise all shifts. */
export function releasedPeriodsOf(
  plan: Plan,
  from: number,
  until: number,
  isAvailable: (personId: string) => boolean,
): Period[] {
  const overrides = plan.overrides.map(
    (each): Period => ({
      ...each,
      until: each.until ?? Infinity,
      source: each.isTaken ? 'taken' : 'override',
    }),
  )
  const spans = [...plannedShifts(plan, from, until), ...overrides]
    .map((span) => ({ ...span, people: span.people.filter(isAvailable) }))
    .filter(({ people }) => people.length > 0)
  const inner = spans.flatMap((span) => [span.from, span.until]).filter((at) => at > from && at < until)
  const starts = [...new Set([from, ...inner])].sort((a, b) => a - b)
  const periods: Period[] = []
  for (const [index, start] of starts.entries()) {
    const covering = spans.filter((span) => span.from <= start && start < span.until)
    const source = covering.at(-1)?.source ?? 'plan'
    const people = [
      ...new Set((source === 'plan' ? covering : covering.slice(-1)).flatMap((span) => span.people)),
    ].sort()
    const period = { from: start, until: starts[index + 1] ?? until, people, source }
    const previous = periods.at(-1)
    if (previous?.source === source && hasSamePeople(previous, period)) previous.until = period.until
    else periods.push(period)
  }
  return periods
}

const hasSamePeople = (a: Period, b: Period): boolean => a.people.join() === b.people.join()
