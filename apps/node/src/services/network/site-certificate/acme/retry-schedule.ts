import type { Clock } from '../../../../platform/clock.ts'
import { backoffMs } from '../../../../platform/jobs/backoff.ts'
import { RetryLater } from './retry-after.ts'

const backoff = { firstMs: 60_000, maxMs: 3_600_000 }

export interface Attempt {
  scope: string
  /** Changes with each request by a user. */
  acmeId: string
  /** When the edge node's link last opened or closed; null for the core. */
  linkChangedAt: number | null
}

/** Both times are monotonic. */
type Failure = Attempt & { count: number; backoffUntil: number; retryAfterUntil: number }

/** Decides when a failed order is repeated. A user's request ends every wait; a returning link ends only the backoff. */
export class RetrySchedule {
  readonly #clock: Pick<Clock, 'monotonic'>
  /** By scope. */
  readonly #failures = new Map<string, Failure>()

  constructor(clock: Pick<Clock, 'monotonic'>) {
    this.#clock = clock
  }

  allows({ scope, acmeId, linkChangedAt }: Attempt): boolean {
    const last = this.#failures.get(scope)
    if (last?.acmeId !== acmeId) return true
    const now = this.#clock.monotonic()
    return now >= last.retryAfterUntil && (now >= last.backoffUntil || linkChangedAt !== last.linkChangedAt)
  }

  failed(attempt: Attempt, cause: unknown): void {
    const last = this.#failures.get(attempt.scope)
    const isRepeat = last?.acmeId === attempt.acmeId && last.linkChangedAt === attempt.linkChangedAt
    const count = isRepeat ? last.count + 1 : 1
    const now = this.#clock.monotonic()
    this.#failures.set(attempt.scope, {
      ...attempt,
      count,
      backoffUntil: now + backoffMs(backoff, count),
      retryAfterUntil: now + (cause instanceof RetryLater ? cause.waitMs : 0),
    })
  }

  succeeded({ scope }: Attempt): void {
    this.#failures.delete(scope)
  }
}
