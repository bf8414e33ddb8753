/**
 * Moves the ntfy app to the next address of a DNS name. Its HTTP client, OkHttp, takes any response as final, but repeats a request
 * at the next address if the connection closes without one (`RetryAndFollowUpInterceptor`).
 *
 * 1. An isolated node drops the app's subscription without a response.
 * 2. A healthy node accepts it, and changes the app's cursor.
 * 3. Without such a node, the app returns after at least 5 s with the same cursor. The isolated node then accepts it.
 */
import type { IncomingMessage } from 'node:http'
import { isIP } from 'node:net'
import type { Clock } from '../../platform/clock.ts'
import type { Since } from '../../services/alarms/pagers/feed/catch-up.ts'

const failoverLimits = {
  /** A request within this time belongs to the same attempt, at another address of this node. */
  attemptMs: 4000,
  cursorsPerPager: 8,
} as const

/** Whether the client is ntfy for Android, and uses a DNS name. */
export function triesNextAddress({ headers }: Pick<IncomingMessage, 'headers'>): boolean {
  const host = URL.parse(`https://${headers.host ?? ''}`)?.hostname
  const isName = host !== undefined && !host.startsWith('[') && isIP(host) === 0
  return isName && /^ntfy\/.*Android/.test(headers['user-agent'] ?? '')
}

export class AddressFailover {
  readonly #clock: Pick<Clock, 'monotonic'>
  /** By device, the latest dropped requests. */
  readonly #dropped = new Map<string, { key: string; at: number }[]>()

  constructor(clock: Pick<Clock, 'monotonic'>) {
    this.#clock = clock
  }

  /** Records a request at an isolated node. @returns whether the app has already tried its other addresses */
  hasTriedOthers(deviceId: string, { since, isPoll }: { since: Since; isPoll: boolean }): boolean {
    const key = `${isPoll} ${typeof since === 'object' && 'after' in since ? since.after : ''}`
    const now = this.#clock.monotonic()
    const dropped = this.#dropped.get(deviceId) ?? []
    const first = dropped.find((each) => each.key === key)
    if (first !== undefined) return now - first.at >= failoverLimits.attemptMs
    this.#dropped.set(deviceId, [...dropped, { key, at: now }].slice(-failoverLimits.cursorsPerPager))
    return false
  }
}
