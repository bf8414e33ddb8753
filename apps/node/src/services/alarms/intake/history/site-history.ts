import type { Clock } from '../../../../platform/clock.ts'
import { lru } from '../../../../platform/lru.ts'
import { hashOf, type Received } from '../alarm.ts'
import {
  type Entry,
  type History,
  historyLimits,
  isOtherDevice,
  isRepeatOf,
  type Lookup,
  originOf,
  type Stored,
  streamOf,
} from './entry.ts'

/**
 * Recognizes repeats at an edge node. A queued alarm has no sequence number from which the next id could be derived, so ids come from
 * the spool and the history is in memory.
 */
export class SiteHistory implements History {
  readonly #clock: Pick<Clock, 'monotonic'>
  /** By stream, the latest messages, oldest first. Their times are monotonic. */
  readonly #streams = lru<string, Entry[]>(historyLimits.streams)

  constructor({ clock }: { clock: Pick<Clock, 'monotonic'> }) {
    this.#clock = clock
  }

  lookUp(alarm: Received, channel: string): Lookup {
    const posted = this.#streams.peek(streamOf(alarm, channel)) ?? []
    const isOther = isOtherDevice(alarm)
    const latest = posted.findLast((each) => !isOther(each))
    const isRepeat = latest && isRepeatOf(alarm, latest, this.#clock.monotonic() - latest.at)
    return {
      newId: `${alarm.id}.${hashOf([channel]).slice(0, 11)}`,
      repeats: isRepeat ? { id: latest.id, seq: latest.seq, isCopy: false } : null,
      isRelayed: posted.some(isOther),
    }
  }

  advance(alarm: Received, channel: string, { id, seq }: Stored): void {
    const stream = streamOf(alarm, channel)
    const posted = this.#streams.get(stream) ?? []
    const latest = { ...originOf(alarm), id, seq, at: this.#clock.monotonic() }
    this.#streams.set(stream, [...posted, latest].slice(-historyLimits.messages))
  }
}
