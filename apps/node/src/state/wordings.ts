import { prepared, type Row } from '@holdfast/db'
import type Database from 'better-sqlite3'
import { keyOf } from './record-key.ts'

/** An edge node has only `id` and `rule`, because the text may come from a channel that it does not replicate. */
export type WordingRecord = Omit<Row<'wording'>, 'sourceId'>

const none: ReadonlyMap<string, WordingRecord> = new Map()

/** The confirmed wordings of all sources in memory. */
export class Wordings {
  readonly #db: Database.Database
  readonly #bySource = new Map<string, Map<string, WordingRecord>>()

  constructor(db: Database.Database) {
    this.#db = db
  }

  has(sourceId: string, id: string): boolean {
    return this.of(sourceId).has(id)
  }

  /** By ID. The map changes in place, and its order differs between nodes. */
  of(sourceId: string): ReadonlyMap<string, WordingRecord> {
    return this.#bySource.get(sourceId) ?? none
  }

  load(): void {
    this.#bySource.clear()
    for (const row of prepared(this.#db, 'SELECT * FROM wording').all()) this.#put(row as Row<'wording'>)
  }

  /** Reloads 1 wording, or forgets it when its row is gone. */
  refresh(recordId: string): void {
    const [sourceId = '', id = ''] = keyOf('wording', recordId)
    const row = prepared(this.#db, 'SELECT * FROM wording WHERE sourceId = ? AND id = ?').get(sourceId, id)
    if (row) this.#put(row as Row<'wording'>)
    else this.#bySource.get(sourceId)?.delete(id)
  }

  #put({ sourceId, ...wording }: Row<'wording'>): void {
    this.#bySource.getOrInsertComputed(sourceId, () => new Map()).set(wording.id, wording)
  }
}
