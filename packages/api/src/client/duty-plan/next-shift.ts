import type { DutyRoleView } from '../../contract/duty.ts'

/** Someone who takes a role within this time before a handover probably stands in for the next shift. */
const earlyTakeMs = 2 * 3_600_000
/** A take counts from its arrival. Without this margin, it could end just before the handover and ring the absent holder. */
const marginMs = 2000

/**
 * The next shift, if it has an end and someone else holds it.
 * @returns `forMs` for a take that lasts through it, and whether the shift is about to begin
 */
export function nextShift(
  { next }: Pick<DutyRoleView, 'next'>,
  personId: string,
  now: number,
): { from: number; until: number; forMs: number; isImminent: boolean } | null {
  if (!next?.until || next.until <= now || next.people.some(({ id }) => id === personId)) return null
  const { from, until } = next
  return { from, until, forMs: Math.ceil(until - now) + marginMs, isImminent: from - now <= earlyTakeMs }
}
