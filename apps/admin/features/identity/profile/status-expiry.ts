const hourMs = 3_600_000

export type Expiry = 'never' | 'halfHour' | 'hour' | 'fourHours' | 'today' | 'week'

/** The time at which a status is cleared; null: never. A day ends at local midnight. */
export function expiryTime(expiry: Expiry, now: number): number | null {
  const midnight = (days: number) => new Date(now).setHours(24 * days, 0, 0, 0)
  const times = {
    never: null,
    halfHour: now + hourMs / 2,
    hour: now + hourMs,
    fourHours: now + 4 * hourMs,
    today: midnight(1),
    week: now + 7 * 24 * hourMs,
  }
  return times[expiry]
}
