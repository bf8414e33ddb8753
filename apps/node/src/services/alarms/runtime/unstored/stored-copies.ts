/** Finds the message that a spooled report has become, or that another node has stored for the same input. */
import { type AlarmRef, alarmId } from '@holdfast/api/contract/alarm-state'
import type Database from 'better-sqlite3'
import type { Clock } from '../../../../platform/clock.ts'
import type { Directory } from '../../../../state/directory.ts'
import { type ListedReport, unstoredLimits } from './spool-list.ts'

/** The latest messages of a device's address that are searched. */
const searchedMessages = 256

export interface StoredCopiesOptions {
  directory: Pick<Directory, 'channels' | 'people'>
  db: Database.Database
  clock: Pick<Clock, 'now' | 'monotonic'>
}

/** @param id of the report's unstored alarm, if it had one */
export type StoredListener = (id: string, message: AlarmRef) => void

interface Known {
  report: ListedReport
  /** When this node first listed it, in ms since 1970. */
  listedAt: number
  /** The monotonic time of the latest list that had it. */
  seenAt: number
  /** The channel's head at the latest search. */
  head: number
  isStored: boolean
}

export class StoredCopies {
  readonly #o: StoredCopiesOptions
  readonly #find: Database.Statement
  /** By alarm ID. A report can leave its list before its message reaches this node, so it is kept for a while. */
  readonly #known = new Map<string, Known>()
  readonly #listeners: StoredListener[] = []

  constructor(options: StoredCopiesOptions) {
    this.#o = options
    // A message that was cleared before this report arrived is an earlier occurrence, not a copy.
    this.#find = options.db
      .prepare(
        `WITH latest AS (SELECT key, clientId, at, data FROM message
                         WHERE sender = :sender AND clientId > :prefix || '.' AND clientId < :prefix || '/'
                         ORDER BY clientId DESC LIMIT ${searchedMessages})
         SELECT clientId FROM latest AS copy
          WHERE at >= :since AND substr(clientId, -length(:suffix)) = :suffix
            AND NOT EXISTS (SELECT 1 FROM latest WHERE key > copy.key AND at < :at AND data ->> 'allClear'
                               AND instr(copy.data ->> 'alarmKey', data ->> 'alarmKey') = 1)
         UNION ALL SELECT clientId FROM message WHERE sender = :sender AND clientId = :id AND at >= :since`,
      )
      .pluck()
  }

  get isEmpty(): boolean {
    return this.#known.size === 0
  }

  onStored(listener: StoredListener): void {
    this.#listeners.push(listener)
  }

  listedAt(id: string): number | undefined {
    return this.#known.get(id)?.listedAt
  }

  /** @returns the reports without a stored copy */
  update(reports: readonly ListedReport[]): ListedReport[] {
    const { clock } = this.#o
    const now = clock.monotonic()
    for (const report of reports) {
      const known = this.#known.get(alarmId(report)) ?? { listedAt: clock.now(), head: -1, isStored: false }
      // The stored copy of a report does not stand for a later one with the same text.
      const isLater = 'report' in known && report.copy.since > known.report.copy.since + unstoredLimits.skewMs
      this.#known.set(alarmId(report), {
        ...{ ...known, report, seenAt: now },
        ...(isLater && { head: -1, isStored: false }),
      })
    }
    for (const [id, known] of this.#known) {
      if (!known.isStored) this.#search(id, known)
      if (now - known.seenAt > (known.isStored ? 0 : unstoredLimits.orphanMs)) this.#known.delete(id)
    }
    return reports.filter((report) => !this.#known.get(alarmId(report))?.isStored)
  }

  #search(id: string, known: Known): void {
    const { channels, people } = this.#o.directory
    const { channel, from, at, copy } = known.report
    const head = channels.get(channel)?.head ?? 0
    if (head === known.head) return
    known.head = head
    const sender = people.get(from)?.no ?? 0
    const clientId = this.#find.get({ ...copy, id: copy.id ?? null, sender, at }) as string | undefined
    if (clientId === undefined) return
    known.isStored = true
    for (const listener of this.#listeners) listener(id, { channel, from, id: clientId })
  }
}
