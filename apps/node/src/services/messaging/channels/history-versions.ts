import type Database from 'better-sqlite3'
import { channelNoOf } from '../../../state/keys.ts'

type Note = [range: string, index: number]

/**
 * The `historyVersion` of each channel: the index of its newest note of the kind `messages` in the table `change`. The members of a
 * cluster have the same notes, and an edge node makes its own when the core sends messages again. Notes are removed after
 * `keptBatches`, and the version with them, which costs a client 1 needless read.
 */
export class HistoryVersions {
  readonly #newest: Database.Statement<[], number>
  readonly #all: Database.Statement<[], Note>
  readonly #after: Database.Statement<[number], Note>
  readonly #byChannel = new Map<number, number>()
  #readUpTo = Number.POSITIVE_INFINITY

  constructor(db: Database.Database) {
    const notes = 'SELECT id, "index" FROM change WHERE'
    this.#newest = db.prepare<[], number>('SELECT coalesce(max("index"), 0) FROM change').pluck()
    this.#all = db.prepare<[], Note>(`${notes} kind = 'messages'`).raw()
    // The plus makes SQLite scan the few new notes, and not all of this kind.
    this.#after = db.prepare<[number], Note>(`${notes} "index" > ? AND +kind = 'messages'`).raw()
  }

  /** Reads the notes since the last call, or all of them if the state was rolled back. */
  refresh(): void {
    const newest = this.#newest.get() ?? 0
    if (newest === this.#readUpTo) return
    const isFirst = newest < this.#readUpTo
    if (isFirst) this.#byChannel.clear()
    for (const [range, index] of isFirst ? this.#all.iterate() : this.#after.iterate(this.#readUpTo)) {
      const channelNo = channelNoOf(Number.parseInt(range, 10))
      this.#byChannel.set(channelNo, Math.max(index, this.of(channelNo) ?? 0))
    }
    this.#readUpTo = newest
  }

  /** Undefined: no message of the channel has changed without an entry. */
  of(channelNo: number): number | undefined {
    return this.#byChannel.get(channelNo)
  }
}
