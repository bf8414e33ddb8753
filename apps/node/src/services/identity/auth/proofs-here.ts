import { proofMs } from '@holdfast/api/contract/access'
import type { Clock } from '../../../platform/clock.ts'

/**
 * Fresh proofs of people while nothing can be stored, so that an owner can decide how a cluster goes on that has lost its
 * majority. They count at this node only, and are in its memory.
 */
export class ProofsHere {
  readonly #clock: Pick<Clock, 'monotonic'>
  /** By session, in the order in which they were given. */
  readonly #provenAt = new Map<string, number>()

  constructor(clock: Pick<Clock, 'monotonic'>) {
    this.#clock = clock
  }

  add(sessionId: string): void {
    const now = this.#clock.monotonic()
    this.#provenAt.delete(sessionId)
    this.#provenAt.set(sessionId, now)
    for (const [id, at] of this.#provenAt) {
      if (now - at < proofMs) return
      this.#provenAt.delete(id)
    }
  }

  has(sessionId: string): boolean {
    const at = this.#provenAt.get(sessionId)
    return at !== undefined && this.#clock.monotonic() - at < proofMs
  }
}
