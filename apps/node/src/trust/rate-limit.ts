import { isIPv6 } from 'node:net'
import ipaddr from 'ipaddr.js'
import { plainAddress } from '../platform/address-scope.ts'
import type { Clock } from '../platform/clock.ts'
import { type Lru, lru } from '../platform/lru.ts'
import { addressesOf, throughEdge } from '../platform/networks.ts'

export interface RateLimit {
  /** The capacity of each key's bucket. */
  burst: number
  /** The refill rate, up to `burst`. */
  perSecond: number
  /**
   * The number of keys tracked. The least recently used key is evicted first: its bucket is the fullest, so that evicting it weakens
   * the limit least.
   */
  maxKeys: number
}

interface Bucket {
  left: number
  /** Monotonic milliseconds of the last refill. */
  at: number
}

/** A token bucket per key, in a bounded map. */
export class RateLimiter {
  readonly #limit: RateLimit
  readonly #clock: Pick<Clock, 'monotonic'>
  readonly #buckets: Lru<string, Bucket>

  constructor(limit: RateLimit, clock: Pick<Clock, 'monotonic'>) {
    this.#limit = limit
    this.#clock = clock
    this.#buckets = lru(limit.maxKeys)
  }

  /** Keys remembered now. */
  get size(): number {
    return this.#buckets.size
  }

  /** Takes `cost` tokens from the key's bucket. If there are too few, takes nothing and returns false. */
  take(key: string, cost = 1): boolean {
    const bucket = this.#touch(key)
    if (bucket.left < cost) return false
    bucket.left -= cost
    return true
  }

  /** Takes `cost` tokens even if the balance becomes negative. Returns the time in ms until the debt is repaid, or 0 if there is none. */
  charge(key: string, cost = 1): number {
    const bucket = this.#touch(key)
    bucket.left -= cost
    return bucket.left >= 0 ? 0 : Math.ceil((-bucket.left / this.#limit.perSecond) * 1000)
  }

  /** Milliseconds until `take` with this cost can succeed; 0: now; Infinity: never, the cost is above the burst. */
  waitMs(key: string, cost = 1): number {
    if (cost > this.#limit.burst) return Number.POSITIVE_INFINITY
    const bucket = this.#buckets.peek(key)
    // A bucket only gains tokens over time, so the clock need not be read if it had enough at its last refill.
    if (bucket === undefined || bucket.left >= cost) return 0
    const left = this.#leftAt(bucket, this.#clock.monotonic())
    return left >= cost ? 0 : Math.ceil(((cost - left) / this.#limit.perSecond) * 1000)
  }

  /** Makes the key's bucket full again, after a success. */
  forgive(key: string): void {
    this.#buckets.delete(key)
  }

  /** Makes every bucket full again. */
  forgiveAll(): void {
    this.#buckets.clear()
  }

  /** Refunds the cost of one `take`. */
  giveBack(key: string, cost = 1): void {
    const bucket = this.#touch(key)
    bucket.left = Math.min(this.#limit.burst, bucket.left + cost)
  }

  #leftAt({ left, at }: Bucket, now: number): number {
    return Math.min(this.#limit.burst, left + (Math.max(0, now - at) / 1000) * this.#limit.perSecond)
  }

  /** The key's bucket, filled up to now. */
  #touch(key: string): Bucket {
    const now = this.#clock.monotonic()
    const known = this.#buckets.get(key)
    if (known === undefined) {
      const bucket = { left: this.#limit.burst, at: now }
      this.#buckets.set(key, bucket)
      return bucket
    }
    known.left = this.#leftAt(known, now)
    known.at = now
    return known
  }
}

/**
 * The rate-limit key of a remote address. An IPv4 address, even if mapped into IPv6, is its own key. An IPv6 address is reduced to its
 * /64, because a single host can use that whole network (RFC 4291, section 2.5.1).
 */
export function addressKey(remote: string): string {
  const [known, told, name] = addressesOf(remote)
  if (told !== undefined && name !== undefined)
    return throughEdge(addressKey(told), { remote: addressKey(known), name })
  const address = plainAddress(remote).toLowerCase()
  if (!isIPv6(address)) return address
  const network = ipaddr.IPv6.parse(address)
    .parts.slice(0, 4)
    .map((group) => group.toString(16))
  return `${network.join(':')}::/64`
}
