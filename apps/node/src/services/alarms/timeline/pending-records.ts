/** The records that this process has not stored yet. They survive an outage of any length in limited space, and a restart. */

import * as z from 'zod'
import type { NodeValues } from '../../../data/node-values.ts'
import type { Clock } from '../../../platform/clock.ts'
import { backoffMs } from '../../../platform/jobs/backoff.ts'
import { lru } from '../../../platform/lru.ts'
import { detailText, mergeSpans, type TimelineRecord } from '../../../state/alarms/timeline-spans.ts'
import { batchLimits, validRecords } from './observations.ts'

export const pendingLimits = {
  /** Further records are dropped. */
  records: 30_000,
  renamed: 10_000,
  /** An alarm that the core does not have yet, because it is queued or spooled, is tried again with a doubling pause. */
  backoff: { firstMs: 500, maxMs: 600_000 },
  /** About 1 day. The alarm was then rejected, or retention has removed it. */
  attempts: 150,
  /** The least time between 2 writes to node.db, and its share of the main thread's time. */
  saveEveryMs: 1000,
  saveShare: 0.02,
} as const

const valueKey = 'alarm-timeline'
const savedSchema = z.object({ batch: z.array(z.unknown()), waiting: z.array(z.unknown()) })

export class PendingRecords {
  readonly #clock: Pick<Clock, 'monotonic'>
  readonly #values: Pick<NodeValues, 'read' | 'note' | 'forget'> | null
  /** Submitted without an answer. It is repeated unchanged, so that the core recognizes a retry. */
  #batch: TimelineRecord[] = []
  readonly #waiting = new Map<string, TimelineRecord>()
  /** By alarm ID. `until` is monotonic. */
  readonly #paused = new Map<string, { attempts: number; until: number }>()
  /** The message that each unstored alarm has become. */
  readonly #renamed = lru<string, string>(pendingLimits.renamed)
  #isSaved = false
  #hasChanged = false
  #saveAt = Number.NEGATIVE_INFINITY

  /** @param values null: this process keeps nothing on disk */
  constructor(clock: Pick<Clock, 'monotonic'>, values: Pick<NodeValues, 'read' | 'note' | 'forget'> | null) {
    this.#clock = clock
    this.#values = values
  }

  load(): void {
    const saved = savedSchema.safeParse(this.#values?.read(valueKey)?.value).data
    if (saved === undefined) return
    this.#isSaved = true
    this.#batch = validRecords(saved.batch)
    this.add(validRecords(saved.waiting))
  }

  get isEmpty(): boolean {
    return this.#batch.length + this.#waiting.size === 0
  }

  all(): TimelineRecord[] {
    return [...this.#batch, ...this.#waiting.values()].map(this.#resolved)
  }

  /** The records of an unstored alarm belong to this message's alarm. */
  rename(id: string, messageId: string): void {
    this.#renamed.set(id, messageId)
    this.#paused.delete(id)
    this.#hasChanged = true
  }

  readonly #resolved = (record: TimelineRecord): TimelineRecord => {
    const alarm = this.#renamed.get(record.alarm)
    return alarm === undefined ? record : { ...record, alarm }
  }

  /** @returns the number of dropped records */
  add(records: readonly TimelineRecord[]): number {
    let dropped = 0
    for (const record of records) {
      const key = `${record.alarm} ${record.event} ${detailText(record.detail)}`
      const known = this.#waiting.get(key)
      if (known !== undefined) known.spans = mergeSpans(known, record.spans)
      else if (this.#waiting.size < pendingLimits.records) this.#waiting.set(key, record)
      else dropped += 1
      this.#hasChanged = true
    }
    return dropped
  }

  /** The batch to submit; empty if nothing is due. */
  nextBatch(): TimelineRecord[] {
    if (this.#batch.length > 0) return this.#batch
    const now = this.#clock.monotonic()
    let characters = 0
    for (const [key, record] of this.#waiting) {
      if ((this.#paused.get(record.alarm)?.until ?? now) > now) continue
      this.#waiting.delete(key)
      characters += JSON.stringify(record).length
      if (
        this.#batch.push(this.#resolved(record)) === batchLimits.records ||
        characters >= batchLimits.characters
      )
        break
    }
    return this.#batch
  }

  /** The core has stored the batch, except the records of these alarms. */
  settle(unknownIds: readonly string[]): void {
    const unknown = new Set(unknownIds)
    for (const [id, records] of Map.groupBy(this.#batch, ({ alarm }) => alarm)) {
      const attempts = (this.#paused.get(id)?.attempts ?? 0) + 1
      this.#paused.delete(id)
      if (!unknown.has(id) || attempts > pendingLimits.attempts) continue
      const pauseMs = this.#renamed.has(id) ? 0 : backoffMs(pendingLimits.backoff, attempts)
      this.#paused.set(id, { attempts, until: this.#clock.monotonic() + pauseMs })
      this.add(records)
    }
    this.#batch = []
    this.#hasChanged = true
  }

  /** Writes to node.db only while records wait, so normal operation costs no write. */
  save({ isFinal = false } = {}): void {
    const startedAt = this.#clock.monotonic()
    if (!this.#hasChanged || (!isFinal && startedAt < this.#saveAt)) return
    this.#hasChanged = false
    if (this.isEmpty && !this.#isSaved) return
    this.#isSaved = !this.isEmpty
    if (this.isEmpty) this.#values?.forget(valueKey)
    else
      this.#values?.note(valueKey, {
        batch: this.#batch.map(this.#resolved),
        waiting: [...this.#waiting.values()].map(this.#resolved),
      })
    const now = this.#clock.monotonic()
    this.#saveAt = now + Math.max(pendingLimits.saveEveryMs, (now - startedAt) / pendingLimits.saveShare)
  }
}
