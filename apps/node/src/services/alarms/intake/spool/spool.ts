import { readdir, readFile, rm } from 'node:fs/promises'
import { join } from 'node:path'
import { deserialize, serialize } from 'node:v8'
import { priorities } from '@holdfast/api/contract/names'
import type { NodeText } from '@holdfast/api/contract/node-text'
import type { Clock } from '../../../../platform/clock.ts'
import { atomicWriteFile, ensureDir } from '../../../../platform/files.ts'
import { type Enclosure, laneOf, type SpooledAlarm, spooledAlarmSchema } from '../alarm.ts'
import { Journal, type Table, type Upgrade } from './journal.ts'

const megabyte = 1024 * 1024
export const spoolLimits = {
  bytes: 32 * megabyte,
  deviceBytes: 4 * megabyte,
  attachmentBytes: 256 * megabyte,
  deviceAttachmentBytes: 100 * megabyte,
} as const
const journalName = 'alarms.jsonl'

export interface Waiting {
  readonly alarm: SpooledAlarm
  readonly lane: Lane
  readonly bytes: number
  /** Monotonic time, ms. */
  readonly receivedAt: number
  /** It has outlasted a restart or a failed attempt, so it may be stored already. */
  isRetry: boolean
  readonly isRestored?: true
  /** Resolves when its attachments are on disk, or could not be written. */
  readonly written: Promise<unknown>
}

/** The waiting alarms of one device. */
export interface Lane {
  readonly key: string
  readonly source: string
  /** Oldest first; never empty. */
  readonly waiting: Waiting[]
  bytes: number
  attachmentBytes: number
  posting: Waiting | null
  /** The reason why its latest attempt failed or had to wait. */
  obstacle: NodeText | null
  /** The error of its latest failed attempt. */
  error?: unknown
  /** Monotonic. */
  retryAt: number
  /** Once the rate limit has applied: the subjects that were posted in the current round. */
  round: Set<string> | null
}

/** The alarms of one source share their message history, so they are posted one at a time. */
export const sourceOf = ({ programId, address }: SpooledAlarm): string => `${programId} ${address}`

/** Keeps alarms on disk from their receipt until they are stored. */
export class Spool {
  readonly journal: Journal
  readonly #folder: string
  readonly #clock: Clock
  readonly #table: Table<SpooledAlarm>
  readonly #sources = new Map<string, Map<string, Lane>>()
  #bytes = 0
  #attachmentBytes = 0
  #lastNo = 0

  constructor(folder: string, clock: Clock) {
    this.#folder = folder
    this.#clock = clock
    this.journal = new Journal(join(folder, journalName))
    this.#table = this.journal.table('alarm', spooledAlarmSchema)
  }

  /** @returns the number of damaged records */
  async load(upgrade: Upgrade): Promise<number> {
    const damaged = await this.journal.load(upgrade)
    for (const alarm of this.alarms()) {
      const receivedAt = this.#receivedAt(alarm)
      this.#enqueue({ alarm, receivedAt, isRetry: true, isRestored: true, written: Promise.resolve() })
      this.#lastNo = alarm.no
    }
    for (const name of await readdir(this.#folder).catch(() => []))
      if (name !== journalName && !this.#table.rows.has(name)) await this.#deleteFile(name)
    return damaged
  }

  /** In the order of receipt. */
  alarms(): SpooledAlarm[] {
    return [...this.#table.rows.values()].sort((a, b) => a.no - b.no)
  }

  has(id: string): boolean {
    return this.#table.rows.has(id)
  }

  lanes(source?: string): Lane[] {
    const sources = source === undefined ? [...this.#sources.values()] : [this.#sources.get(source)]
    return sources.flatMap((lanes) => [...(lanes?.values() ?? [])])
  }

  laneFor(alarm: SpooledAlarm): Lane | undefined {
    return this.#sources.get(sourceOf(alarm))?.get(laneOf(alarm))
  }

  /** The caller then enforces the size limits with `overfullLane`. Attachments above their limits are left out. */
  add(received: SpooledAlarm, enclosure: Enclosure | null): Waiting {
    const content = enclosure && serialize(enclosure)
    const room = Math.min(
      spoolLimits.attachmentBytes - this.#attachmentBytes,
      spoolLimits.deviceAttachmentBytes - (this.laneFor(received)?.attachmentBytes ?? 0),
    )
    const kept = content !== null && content.length <= room ? content : null
    const alarm = { ...received, no: ++this.#lastNo, ...(content && { attachmentBytes: kept?.length ?? 0 }) }
    this.save(alarm)
    // The poster reports a missing file.
    const written = kept ? this.#writeFile(alarm.id, kept).catch(() => {}) : Promise.resolve()
    // A request has first waited for its failed attempt, which may have stored it after all.
    const receivedAt = alarm.request ? this.#receivedAt(alarm) : this.#clock.monotonic()
    return this.#enqueue({ alarm, receivedAt, isRetry: false, written })
  }

  #receivedAt({ at }: SpooledAlarm): number {
    return this.#clock.monotonic() - Math.max(0, this.#clock.now() - at)
  }

  save(alarm: SpooledAlarm): void {
    this.#table.set(alarm.id, alarm)
  }

  /** Null: the attachments did not fit, or cannot be read. */
  async enclosureOf({ alarm, written }: Waiting): Promise<Enclosure | null> {
    await written
    return await readFile(join(this.#folder, alarm.id))
      .then(deserialize)
      .catch(() => null)
  }

  remove(entry: Waiting): void {
    const { alarm, lane, written } = entry
    lane.waiting.splice(lane.waiting.indexOf(entry), 1)
    this.#count(entry, -1)
    this.#table.set(alarm.id, null)
    if (alarm.attachmentBytes) void written.then(() => this.#deleteFile(alarm.id))
    const lanes = this.#sources.get(lane.source)
    if (lane.waiting.length === 0) lanes?.delete(lane.key)
    if (lanes?.size === 0) this.#sources.delete(lane.source)
  }

  /** The lane that must lose an alarm after `grown` has received one: itself, or the largest lane of the largest source. */
  overfullLane(grown: Lane): Lane | undefined {
    if (grown.bytes > spoolLimits.deviceBytes) return grown
    if (this.#bytes <= spoolLimits.bytes) return undefined
    const sources = [...this.#sources.keys()].map((source) => this.lanes(source))
    const largest = maxBy(sources, (lanes) => lanes.reduce((sum, { bytes }) => sum + bytes, 0))
    return maxBy(largest ?? [], ({ bytes, posting }) => bytes - (posting?.bytes ?? 0))
  }

  #enqueue(fields: Omit<Waiting, 'lane' | 'bytes'>): Waiting {
    const [source, key] = [sourceOf(fields.alarm), laneOf(fields.alarm)]
    const lanes = this.#sources.get(source) ?? new Map<string, Lane>()
    const lane: Lane = lanes.get(key) ?? {
      ...{ key, source, waiting: [], bytes: 0, attachmentBytes: 0 },
      ...{ posting: null, obstacle: null, retryAt: 0, round: null },
    }
    this.#sources.set(source, lanes.set(key, lane))
    const entry = { ...fields, lane, bytes: Buffer.byteLength(JSON.stringify(fields.alarm)) }
    lane.waiting.push(entry)
    this.#count(entry, 1)
    return entry
  }

  #count({ lane, bytes, alarm: { attachmentBytes = 0 } }: Waiting, sign: 1 | -1): void {
    lane.bytes += sign * bytes
    lane.attachmentBytes += sign * attachmentBytes
    this.#bytes += sign * bytes
    this.#attachmentBytes += sign * attachmentBytes
  }

  async #writeFile(name: string, content: Uint8Array): Promise<void> {
    await ensureDir(this.#folder)
    await atomicWriteFile(join(this.#folder, name), content)
  }

  /** After a failure, the next start deletes the file. */
  #deleteFile(name: string): Promise<void> {
    return rm(join(this.#folder, name), { force: true }).catch(() => {})
  }
}

/**
 * The alarms that a full lane gives up: those of a frequent subject first, then by priority and age. It selects 1 % of the lane,
 * because a search for each alarm of a flood would block the main thread.
 */
export function expendable({ waiting, posting }: Lane): Waiting[] {
  const candidates = waiting.filter((entry) => entry !== posting)
  const counts = new Map<string, number>()
  for (const { alarm } of candidates) counts.set(alarm.subject, (counts.get(alarm.subject) ?? 0) + 1)
  const isFlood = ({ alarm }: Waiting) => (counts.get(alarm.subject) ?? 0) > waiting.length / 10
  const rank = (entry: Waiting) =>
    (isFlood(entry) ? 0 : priorities.length) + priorities.indexOf(entry.alarm.priority)
  return candidates.sort((a, b) => rank(a) - rank(b)).slice(0, Math.ceil(waiting.length / 100))
}

function maxBy<T>(items: readonly T[], size: (item: T) => number): T | undefined {
  const sizes = items.map(size)
  return items[sizes.indexOf(sizes.reduce((a, b) => Math.max(a, b), 0))]
}
