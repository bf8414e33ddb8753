import * as z from 'zod'
import type { Clock } from '../../../../platform/clock.ts'
import { followsGap, hashOf, type Received } from '../alarm.ts'
import { runLimits } from '../runs.ts'
import type { Journal, Table } from '../spool/journal.ts'
import {
  type History,
  historyLimits,
  isOtherDevice,
  type Lookup,
  originOf,
  previousOf,
  type Stored,
  streamOf,
} from './entry.ts'

const postedSchema = z.object({
  id: z.string(),
  seq: z.number(),
  /** Monotonic in memory, and wall-clock time in the journal. */
  at: z.number(),
  alarmKey: z.string().nullish(),
  occurrence: z.string().nullish(),
  protocol: z.string(),
  device: z.string(),
  fingerprint: z.string(),
})
type Posted = z.infer<typeof postedSchema>

/**
 * Recognizes repeats at an edge node. A queued alarm has no sequence number from which the next id could be derived, so ids come from
 * the spool and the history is in memory.
 */
export class SiteHistory implements History {
  readonly #clock: Clock
  readonly #saved: Table<Posted[]>
  /** By stream, the latest messages; both oldest first. */
  readonly #streams = new Map<string, Posted[]>()

  constructor({ clock, journal }: { clock: Clock; journal: Journal }) {
    this.#clock = clock
    this.#saved = journal.table('posted', z.array(postedSchema))
  }

  /** Keeps the messages that a repeat can still continue. */
  save(): void {
    const now = this.#clock.monotonic()
    for (const [stream, posted] of this.#streams) {
      const recent = posted.filter(({ at }) => now - at < runLimits.silenceMs + historyLimits.repeatMs)
      if (recent.length > 0) this.#saved.set(stream, shifted(recent, this.#clock.now() - now))
    }
  }

  restore(): void {
    const now = this.#clock.now()
    for (const [stream, posted] of [...this.#saved.rows]) {
      // After the clock was set back, a message would stay recent for too long.
      if (posted.every(({ at }) => at <= now))
        this.#streams.set(stream, shifted(posted, this.#clock.monotonic() - now))
      this.#saved.set(stream, null)
    }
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

const shifted = (posted: Posted[], byMs: number): Posted[] =>
  posted.map((each) => ({ ...each, at: each.at + byMs }))
