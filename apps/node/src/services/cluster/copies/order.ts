import type { CopyFacts } from '@holdfast/api/contract/copies'

/** Copies that started within this are not told apart by it: the answer about the other's time was on its way. */
const sameStartMs = 1000

type Facts = Pick<CopyFacts, 'claim' | 'held' | 'upMs' | 'lot'>

/**
 * Whether the copy `own` gives way to `other`. Both come to the same answer, because each sees the same facts and no clock that
 * can be set is among them: 1 a person's newest decision · 2 who has given way before, also when the other one restarts · 3 who
 * started later · 4 the lot.
 */
export function givesWay(own: Facts, other: Facts): boolean {
  if (own.claim !== other.claim) return own.claim < other.claim
  if (own.held !== other.held) return own.held
  if (Math.abs(own.upMs - other.upMs) >= sameStartMs) return own.upMs < other.upMs
  return own.lot < other.lot
}
