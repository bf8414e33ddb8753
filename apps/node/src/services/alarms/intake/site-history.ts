import type { Clock } from '../../../platform/clock.ts'
import { newId } from '../../../platform/random.ts'
import type { Received } from './alarm.ts'
import {
  type History,
  historyLimits,
  isOtherDevice,
  type Lookup,
  originOf,
  streamOf,
} from './alarm-history.ts'

type Posted = ReturnType<typeof originOf> & { id: string; seq: number; atMs: number }

/**
 * Recognizes repeats at an edge node. A queued alarm has no sequence number from which the next id could be derived, so ids are random
 * and the history is in memory: after a restart, one repeat is posted again.
 */
export class SiteHistory implements History {
  readonly #clock: Pick<Clock, 'monotonic'>
  /** By stream, the latest alarm of each device; both oldest first. */
  readonly #streams = new Map<string, Posted[]>()

  constructor(clock: Pick<Clock, 'monotonic'>) {
    this.#clock = clock
  }

  lookUp(alarm: Received, channel: string): Lookup {
    const posted = this.#streams.get(streamOf(alarm, channel)) ?? []
    const isOther = isOtherDevice(alarm)
    const latest = posted.findLast((each) => !isOther(each))
    const isRepeat =
      latest?.fingerprint === originOf(alarm).fingerprint &&
      this.#clock.monotonic() - latest.atMs < historyLimits.repeatMs
    return {
      newId: newId('m'),
      repeats: isRepeat ? { id: latest.id, seq: latest.seq, isLatest: true } : null,
      isRelayed: posted.some(isOther),
    }
  }

  advance(alarm: Received, channel: string, { id, seq }: { id: string; seq: number }): void {
    const stream = streamOf(alarm, channel)
    const posted = this.#streams.get(stream) ?? []
    // A dropped repeat does not extend the period.
    if (posted.some((each) => each.id === id)) return
    const origin = originOf(alarm)
    const others = posted.filter(
      ({ protocol, device }) => protocol !== origin.protocol || device !== origin.device,
    )
    const latest = { ...origin, id, seq, atMs: this.#clock.monotonic() }
    this.#streams.delete(stream)
    this.#streams.set(stream, [...others, latest].slice(-historyLimits.messages))
    const [oldest] = this.#streams.keys()
    if (this.#streams.size > historyLimits.streams && oldest !== undefined) this.#streams.delete(oldest)
  }
}
