import { aheadMs } from '../../state/agreed-time.ts'
import { checkpointLimits } from './checkpointer.ts'
import { eventRange } from './verify-faults.ts'

/**
 * The time from an event to its checkpoint, with 1 minute for retries. After an outage, a cluster's time first advances by
 * `aheadMs` and only then to the present, and that must count as a single gap.
 */
const dueMs = checkpointLimits.newsMs + 60_000 + aheadMs
/**
 * Events, each this much after the one before, that show that checkpoints are missing. After the first, the node may have
 * ended before it made one; then the next start makes it at once.
 */
const lateEvents = 2

/**
 * Finds out from the times of the events whether checkpoints must have been there: the first one is made with the first
 * key, later ones in `newsMs` after an event. Those in the middle are not missed, because of old ones most go.
 */
export class MissingCheckpoints {
  #keySeq = 0
  /** The first event that no checkpoint covers so far. */
  #first: { seq: number; at: number } | null = null
  #last = { seq: 0, at: 0 }
  #late = 0
  #lateAt = 0
  #checkpoints = 0

  event(event: { seq: number; at: number; isKey: boolean }): void {
    if (event.isKey && this.#keySeq === 0) this.#keySeq = event.seq
    if (this.#keySeq === 0) return
    this.#last = event
    if (this.#first === null) {
      this.#first = event
      this.#lateAt = event.at
    } else if (event.at >= this.#lateAt + dueMs) {
      this.#late += 1
      this.#lateAt = event.at
    }
  }

  /** A checkpoint of everything so far. @returns what is missing before it, in a sentence */
  covered(size: number): string | null {
    const isMissed = this.#checkpoints === 0 && this.#late >= lateEvents
    const { seq = 0, at = 0 } = this.#first ?? {}
    this.#checkpoints += 1
    this.#first = null
    this.#late = 0
    if (!isMissed) return null
    return `the oldest checkpoint covers ${size} events, but a node has had a signing key since event ${seq} (${time(at)}): older checkpoints were removed`
  }

  /** @returns what is missing at the end of the log */
  finish(): string | null {
    if (this.#first === null || this.#late < lateEvents) return null
    const which = eventRange(this.#first.seq, this.#last.seq)
    const when = `${time(this.#first.at)} to ${time(this.#last.at)}`
    return `no checkpoint covers ${which} (${when}), although one is due every ${checkpointLimits.newsMs / 60_000} minutes: checkpoints were removed, or the node could not sign them (check its alerts)`
  }
}

const time = (at: number) => new Date(at).toISOString()
