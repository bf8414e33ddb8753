import { createHash } from 'node:crypto'
import { HoldfastError } from '@holdfast/api/contract/errors'
import type { Clock } from '../platform/clock.ts'

/** 128 bits of a hash stand for an entry, so that a long identifier costs no more memory than a short one. */
const digestBytes = 16

export interface ReplayBounds {
  /** An entry is remembered at least so long, and less than three times as long. */
  keepMs: number
  /** Entries of one owner in one generation, of which there are two. */
  perOwner: number
  /** Entries of all, beyond which only owners with few are served. */
  inAll: number
  few: number
}

interface Generation {
  byOwner: Map<string, Set<string>>
  size: number
}

const empty = (): Generation => ({ byOwner: new Map(), size: 0 })

/**
 * Remembers what was seen for a while, in two generations of which the older is dropped whole. An owner whose part is full is
 * refused, as forgetting would let a replay through; the others are not.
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
   * True the first time, false when this owner's identifier was admitted before.
   * @throws HoldfastError `rate-limited` when no more can be remembered of the owner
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
