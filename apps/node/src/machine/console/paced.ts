import type { Clock } from '../../platform/clock.ts'

/** A result is reused for this multiple of the time that reading it took. */
const reuseFactor = 30
const maxReuseMs = 20_000

/** Shares a read between callers, and repeats a slow read less often, so that polling does not add to an overload. */
export function paced<T>(read: () => Promise<T>, clock: Clock): () => Promise<T> {
  let result: Promise<T> | undefined
  let expiresAt = 0
  return () => {
    const startedAt = clock.monotonic()
    if (result !== undefined && startedAt < expiresAt) return result
    expiresAt = Number.POSITIVE_INFINITY
    result = read().finally(() => {
      const now = clock.monotonic()
      expiresAt = now + Math.min((now - startedAt) * reuseFactor, maxReuseMs)
    })
    return result
  }
}
