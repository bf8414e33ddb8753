/** Tells the gaps that a planner intended from those that need a warning. */
import { dutyLimits } from '@holdfast/api/contract/duty-limits'
import type { DutyRole } from '../../../state/duty/roles.ts'
import { firstOverlap, type Period, periodsOf } from './schedule.ts'

/**
 * The first unintended gap that starts within `withinMs`. Its `until` is null if nobody follows it.
 * @param periods the current period and the following ones
 */
export function firstGap(
  role: DutyRole,
  periods: readonly Period[],
  now: number,
  withinMs: number,
): { from: number; until: number | null } | undefined {
  const limit = now + withinMs
  const gaps = periods.filter(({ from, people }) => people.length === 0 && from < limit)
  if (gaps.length === 0) return undefined
  const found = firstOverlap(gaps, staffedTimes(role, now, limit), (_gap, { people }) => people.length > 0)
  if (found === undefined) return undefined
  const [gap] = found.periods
  const until = role.allowsGaps && found.until < limit ? found.until : gap.until
  return { from: found.from, until: until === periods.at(-1)?.until ? null : until }
}

/** Periods from `now` on that have people wherever the role is meant to have a holder. */
function staffedTimes(role: DutyRole, now: number, until: number): Period[] {
  const always = (from: number): Period[] => [
    { from: Math.max(from, now), until, people: ['anyone'], source: 'plan' },
  ]
  const overrides = role.overrides.filter(({ isTaken }) => !isTaken)
  const named = () => periodsOf({ ...role, overrides }, now, until, () => true)
  if (role.cycle !== undefined || role.shifts.length > 0) return role.allowsGaps ? named() : always(now)
  // Without a plan, the overrides are the roster. Some time after their end, the role counts as one that people only take.
  const end = Math.max(...overrides.map((each) => each.until ?? Infinity))
  if (end + dutyLimits.gapWarningMs <= now) return []
  return role.allowsGaps
    ? [...named(), ...always(end)]
    : always(Math.min(...overrides.map(({ from }) => from)))
}
