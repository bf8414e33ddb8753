import type { Clock } from '../../platform/clock.ts'

/** What is under way may stand so long before the line, so that urgent text is never long behind it. */
const queueMs = 600
/** After so long without being full, the window says nothing any more. */
const freshMs = 1000
/** It becomes larger only so often: a line that is quick for a moment, as many are, is not a quick one. */
const growMs = 250
const leastBytes = 4 * 1024
const mostBytes = 4 * 1024 * 1024

/**
 * How much may be under way on a line of unknown speed. Kernels and routers take far more than a narrow line carries, and nothing
 * overtakes what they have. So the other end says now and then that everything up to a place has come, and the time which that took
 * makes the window smaller or larger.
 */
export class LinkWindow {
  readonly #clock: Pick<Clock, 'monotonic'>
  /** What the line carries in `queueMs`, as far as anybody knows. */
  readonly #known: () => number
  #size = leastBytes
  /** What an answer takes at least: the line's own time. */
  #ownMs = Number.POSITIVE_INFINITY
  /** Bytes that the other end has, of all that were written. */
  #arrived = 0
  readonly #asked: { written: number; at: number }[] = []
  #changedAt = 0
  /** When it was full last: what it had become says little a moment later. */
  #fullAt = Number.NEGATIVE_INFINITY

  /** @param kbits speed of the line in kbit/s; null: nobody knows */
  constructor(clock: Pick<Clock, 'monotonic'>, kbits: () => number | null) {
    this.#clock = clock
    this.#known = () => {
      const speed = kbits()
      return speed === null ? mostBytes : (speed / 8) * queueMs
    }
  }

  get bytes(): number {
    return Math.max(leastBytes / 4, Math.min(this.#size, this.#known()))
  }

  /** How much may leave now, when so much was written since the line is open; 0: it has to wait for an answer. */
  room(written: number): number {
    const now = this.#clock.monotonic()
    if (now - this.#fullAt > freshMs && this.#asked.length === 0) this.#size = leastBytes
    const room = this.bytes - (written - this.#arrived)
    // Little by little, each frame would cost more than it carries.
    if (room >= this.bytes / 4) return room
    this.#fullAt = now
    return 0
  }

  /** Urgent messages are small, and do not wait for an answer, unless they are many. */
  urgentRoom(written: number): number {
    return Math.max(0, 2 * this.bytes - (written - this.#arrived))
  }

  /** Whether to ask the other end what it has: often enough, and when nothing can leave before it has answered. */
  isDue(written: number): boolean {
    if (this.#asked.length === 0 && this.room(written) === 0) return true
    return written - (this.#asked.at(-1)?.written ?? this.#arrived) >= this.bytes / 4
  }

  asked(written: number): void {
    this.#asked.push({ written, at: this.#clock.monotonic() })
  }

  /** The other end has everything that was written before the oldest question. */
  answered(): void {
    const asked = this.#asked.shift()
    if (asked === undefined) return
    this.#arrived = asked.written
    // What left before the last change says nothing of it.
    if (asked.at < this.#changedAt) return
    const now = this.#clock.monotonic()
    const tookMs = Math.max(1, now - asked.at)
    // With the smallest window there is nothing to wait for: the line has become a longer one.
    const isLonger = this.#size === leastBytes && tookMs > this.#ownMs + queueMs
    this.#ownMs = isLonger ? tookMs : Math.min(tookMs, this.#ownMs)
    const factor = Math.min(2, Math.max(0.5, (this.#ownMs + queueMs) / tookMs))
    const isGrowing = factor > 1
    if (isGrowing && (this.#fullAt < this.#changedAt || now - this.#changedAt < growMs)) return
    this.#size = Math.min(mostBytes, Math.max(leastBytes, this.#size * factor))
    this.#changedAt = now
  }
}
