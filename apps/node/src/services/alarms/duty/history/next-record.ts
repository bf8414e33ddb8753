/** Compares a role's current period with its record, and finds the periods that have ended. */
import { isDeepStrictEqual } from 'node:util'
import { dutyLimits } from '@holdfast/api/contract/duty-limits'
import type { DutyRecord, RecordedHolders, RecordedPeriod } from '../../../../state/duty/record.ts'
import type { DutyRole } from '../../../../state/duty/roles.ts'
import type { Roster } from '../roster.ts'
import type { Period } from '../schedule.ts'
import { dayMs } from '../zoned-time.ts'

/** Downtime beyond this stays without a record. */
const backfillMs = dutyLimits.calendarDays * dayMs
/** A new role has no holders until its second record, which is not worth an entry in the calendar. */
const shortestGapMs = 5000

const holdersOf = ({ people, source }: RecordedHolders): RecordedHolders => ({ people, source })

const hasSameHolders = (a: RecordedHolders, b: RecordedHolders): boolean =>
  isDeepStrictEqual(holdersOf(a), holdersOf(b))

/** Joins neighbours that have the same holders. */
export function joinPeriods<T extends RecordedPeriod>(periods: readonly T[]): T[] {
  const joined: T[] = []
  for (const period of periods) {
    const last = joined.at(-1)
    if (last?.until === period.from && hasSameHolders(last, period)) last.until = period.until
    else joined.push({ ...period })
  }
  return joined
}

/**
 * The time from a record's start until now. Its holders lasted until its planned end, because any change would have renewed it.
 * The plan applies from then on: for an instant after each handover, or for as long as nobody could write, and so change the plan.
 */
export function sinceRecord(
  roster: Pick<Roster, 'periods'>,
  role: DutyRole,
  record: DutyRecord,
  now: number,
): Period[] {
  const until = Math.min(record.until ?? now, now)
  const planned = until < now ? roster.periods(role, Math.max(until, now - backfillMs), now) : []
  return [{ ...holdersOf(record), from: record.from, until }, ...planned].filter(
    (each) => each.from < each.until,
  )
}

export function nextRecord(
  roster: Pick<Roster, 'periods' | 'upcoming'>,
  role: DutyRole,
  record: DutyRecord | null,
  now: number,
): { ended: RecordedPeriod[]; current: DutyRecord } {
  const upcoming = roster.upcoming(role)
  const all = joinPeriods([
    ...(record === null ? [] : sinceRecord(roster, role, record, now)),
    { ...upcoming[0], from: now },
  ]).map((each) => ({ ...holdersOf(each), from: each.from, until: each.until }))
  const current = all.pop() as RecordedPeriod
  return {
    ended: all.filter(({ people, from, until }) => people.length > 0 || until - from >= shortestGapMs),
    current: { ...current, name: role.name, until: upcoming.length > 1 ? current.until : null },
  }
}
