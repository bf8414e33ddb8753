import { createHash } from 'node:crypto'
import { HoldfastError } from '@holdfast/api/contract/errors'
import type { Clock } from '../platform/clock.ts'

/** An entry is stored as 128 bits of its hash, so that a long identifier costs no more memory than a short one. */
const digestBytes = 16

export interface ReplayBounds {
  /** An entry is remembered at least so long, and less than three times as long. */
  keepMs: number
  /** The limit for one owner in each of the 2 generations. */
  perOwner: number
  /** The limit for all owners together. Beyond it, only owners with fewer than `few` entries are admitted. */
  inAll: number
  few: number
}

interface Generation {
  byOwner: Map<string, Set<string>>
  size: number
}

const empty = (): Generation => ({ byOwner: new Map(), size: 0 })

/**
 * A replay cache with 2 generations, of which the older is dropped as a whole. An owner who has reached the quota is rejected, because
 * evicting entries would allow a replay. Other owners are not affected.
 */
export class ReplayGuard {
  readonly #bounds: ReplayBounds
  readonly #clock: Pick<Clock, 'monotonic'>
  #current = empty()
  #previous = empty()
  #startedAt: number

  constructor(bounds: ReplayBounds, clock: Pick<Clock, 'monotonic'>) {
    this.#bounds = bounds
    this.#clock = clock
    this.#startedAt = clock.monotonic()
  }

  /**
   * Returns true the first time, and false if this owner has used the identifier before.
   * @throws HoldfastError `rate-limited` if the owner has reached the quota
   */
  admit(owner: string, identifier: string): boolean {
    this.#turn()
    const digest = createHash('sha256').update(identifier).digest().toString('latin1', 0, digestBytes)
    const own = this.#current.byOwner.get(owner) ?? new Set()
    if (own.has(digest) || this.#previous.byOwner.get(owner)?.has(digest)) return false
    const { perOwner, inAll, few, keepMs } = this.#bounds
    if (own.size >= perOwner || (own.size >= few && this.#current.size >= inAll))
      throw new HoldfastError('rate-limited', 'This device has sent too many DPoP proofs.', {
        retryAfterMs: keepMs - (this.#clock.monotonic() - this.#startedAt),
      })
    if (own.size === 0) this.#current.byOwner.set(owner, own)
    own.add(digest)
    this.#current.size += 1
    return true
  }

  #turn(): void {
    const age = this.#clock.monotonic() - this.#startedAt
    if (age < this.#bounds.keepMs) return
    this.#previous = age < 2 * this.#bounds.keepMs ? this.#current : empty()
    this.#current = empty()
    this.#startedAt = this.#clock.monotonic()
  }
}
