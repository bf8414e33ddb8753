/** The times in which 1 person holds a role. */
import type { Period } from '../schedule.ts'

export interface Span {
  from: number
  until: number
}

/** Joins consecutive periods, so that a change of colleagues does not split a shift. */
export function shiftsOf(periods: readonly Period[], personId: string): Span[] {
  const shifts: Span[] = []
  for (const { from, until, people } of periods) {
    if (!people.includes(personId)) continue
    const last = shifts.at(-1)
    if (last?.until === from) last.until = until
    else shifts.push({ from, until })
  }
  return shifts
}

/** The current and next shifts. `until` is null for one that outlasts the periods. */
export const upcomingShifts = (periods: readonly Period[], personId: string) =>
  shiftsOf(periods, personId).map(({ from, until }) => ({
    from,
    until: until === periods.at(-1)?.until ? null : until,
  }))

/** The parts within a range. */
export const clip = <T extends Span>(spans: readonly T[], range: Span): T[] =>
  spans
    .map((each) => ({
      ...each,
      from: Math.max(each.from, range.from),
      until: Math.min(each.until, range.until),
    }))
    .filter(({ from, until }) => from < until)

/** The parts of `spans` that `others` do not cover. Both are sorted, without overlaps. */
export function subtract(spans: readonly Span[], others: readonly Span[]): Span[] {
  return spans.flatMap((span) => {
    const holes = clip(others, span)
    const starts = [span.from, ...holes.map(({ until }) => until)]
    return starts
      .map((from, index) => ({ from, until: holes[index]?.from ?? span.until }))
      .filter(({ from, until }) => from < until)
  })
}
