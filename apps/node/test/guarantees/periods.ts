/** Sets of time, as sorted lists of disjoint periods. */
export interface Period {
  start: number
  end: number
}

/** The periods in which the latest of `changes` was on. */
export function periodsOf<T extends { at: number }>(
  changes: readonly T[],
  isOn: (change: T) => boolean,
): Period[] {
  const periods: Period[] = []
  for (const change of changes) {
    const last = periods.at(-1)
    if (last?.end !== Infinity) {
      if (isOn(change)) periods.push({ start: change.at, end: Infinity })
    } else if (!isOn(change)) last.end = change.at
  }
  return periods
}

export const intersect = (some: readonly Period[], others: readonly Period[]): Period[] =>
  some
    .flatMap((a) => others.map((b) => ({ start: Math.max(a.start, b.start), end: Math.min(a.end, b.end) })))
    .filter(({ start, end }) => start < end)

/** `gaps` may overlap and be in any order. */
export const subtract = (periods: Period[], gaps: readonly Period[]): Period[] =>
  gaps.reduce(
    (rest, gap) =>
      intersect(rest, [
        { start: -Infinity, end: gap.start },
        { start: gap.end, end: Infinity },
      ]),
    periods,
  )

/** The first time at which a period has lasted `lengthMs`, or Infinity. */
export const lastedAt = (periods: readonly Period[], lengthMs: number): number =>
  (periods.find(({ start, end }) => end - start > lengthMs)?.start ?? Infinity) + lengthMs

export const overlaps = (periods: readonly Period[], start: number, end: number): boolean =>
  periods.some((each) => each.start <= end && each.end >= start)
