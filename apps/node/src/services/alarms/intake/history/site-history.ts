import type { Clock } from '../../../../platform/clock.ts'
import { followsGap, hashOf, type Received } from '../alarm.ts'
import {
  type Entry,
  type History,
  historyLimits,
  isOtherDevice,
  type Lookup,
  originOf,
  previousOf,
  type Stored,
  streamOf,
} from './entry.ts'

/** `at` is monotonic. */
type Posted = Omit<Entry, 'isRecent'>

/**
 * Recognizes repeats at an edge node. A queued alarm has no sequence number from which the next id could be derived, so ids come from
 * the spool and the history is in memory: after a restart, one repeat is posted again.
 */
export class SiteHistory implements History {
  readonly #clock: Pick<Clock, 'monotonic'>
  /** By stream, the latest messages; both oldest first. */
  readonly #streams = new Map<string, Posted[]>()

  constructor(clock: Pick<Clock, 'monotonic'>) {
    this.#clock = clock
  }

  lookUp(alarm: Received, channel: string): Lookup {
    const since = this.#clock.monotonic() - historyLimits.repeatMs
    const posted = (this.#streams.get(streamOf(alarm, channel)) ?? []).map((each) => ({
      ...each,
      isRecent: each.at > since,
    }))
    const isOther = isOtherDevice(alarm)
    const latest = posted.findLast((each) => !isOther(each))
    const isRepeat =
      latest?.fingerprint === originOf(alarm).fingerprint && latest.isRecent && !followsGap(alarm)
    return {
      newId: `${alarm.id}.${hashOf([channel]).slice(0, 11)}`,
      previous: previousOf(alarm, posted),
      repeats: isRepeat ? { id: latest.id, seq: latest.seq, isCopy: false } : null,
      isRelayed: posted.some(isOther),
    }
  }

  advance(alarm: Received, channel: string, { id, seq, alarmKey, occurrence }: Stored): void {
    const stream = streamOf(alarm, channel)
    const posted = this.#streams.get(stream) ?? []
    const latest = { ...originOf(alarm), id, seq, alarmKey, occurrence, at: this.#clock.monotonic() }
    this.#streams.delete(stream)
    this.#streams.set(stream, [...posted, latest].slice(-historyLimits.messages))
    const [oldest] = this.#streams.keys()
    if (this.#streams.size > historyLimits.streams && oldest !== undefined) this.#streams.delete(oldest)
  }
}
