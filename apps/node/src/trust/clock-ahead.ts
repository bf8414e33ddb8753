/**
 * Node certificates while the machine's clock is far ahead of the facility's time. Either may be right: the clock is wrong, or the
 * machine was off for years. An administrator has to sign in to decide, so the certificate must be valid at both times. It may then
 * last longer than the 825 days that Apple's systems accept, and is replaced as soon as the two times agree.
 */
import { certificateLimits } from './ca.ts'
import { validity } from './certificates.ts'

const dayMs = 86_400_000

/** Whether a node certificate is still valid at `clockMs`, and is no longer than usual without need. */
export function fitsClock(
  certificate: string,
  authority: string,
  { nowMs, clockMs = nowMs }: { nowMs: number; clockMs?: number },
): boolean {
  const { from, until } = validity(certificate)
  if (clockMs <= nowMs + dayMs) return until - from <= (certificateLimits.nodeDays + 1) * dayMs
  // No certificate outlasts its CA.
  return clockMs < until || until === validity(authority).until
}
