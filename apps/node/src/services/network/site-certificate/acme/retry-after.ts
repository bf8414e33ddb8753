import { TextError } from '@holdfast/api/contract/errors'
import type { Text } from '@holdfast/api/contract/text-fields'

/** A mistaken header must not suspend renewals until the certificate expires. */
const maxRetryAfterMs = 24 * 3_600_000

/** The ACME server is rate limiting or unavailable, and has said for how long (RFC 8555, section 6.6). */
export class RetryLater extends TextError {
  readonly waitMs: number

  constructor(message: Text, waitMs: number) {
    super(message)
    this.waitMs = waitMs
  }
}

/** Reads seconds or a date (RFC 9110, section 10.2.3). A date counts from the server's own clock. @returns 0 without a usable header */
export function retryAfterMs(headers: Record<string, unknown>): number {
  const value = String(headers['retry-after'])
  const ms = /^\d+$/.test(value)
    ? Number(value) * 1000
    : Date.parse(value) - (Date.parse(String(headers.date)) || Date.now())
  return ms > 0 ? Math.min(ms, maxRetryAfterMs) : 0
}
