import { prepared } from '@holdfast/db'
import type Database from 'better-sqlite3'
import type { Clock } from '../platform/clock.ts'
import { isDiskFull } from '../platform/disk.ts'
import { Job } from '../platform/jobs/job.ts'

/** Between two tries to write what a full disk did not take. */
const againMs = 5000

interface Row {
  value: string
  updatedAt: number
}

/** The instances of a connection share their deferred writes, so the job of `Host.values` retries all of them. */
const unwrittenByDb = new WeakMap<Database.Database, Map<string, Row | null>>()

/**
 * Values of this node alone, as JSON in node.db: settings, and what it must remember over a restart.
 *
 * `write` and `remove` are for what somebody asked for, and fail on a full disk. `note` and `forget` are for what the node finds out by
 * itself, where nobody could be told: they count at once, and reach the disk when it has room.
 */
export class NodeValues {
  readonly job = new Job({ name: 'deferred-writes', everyMs: againMs, run: () => this.#tryAgain() })
  readonly #db: Database.Database
  readonly #clock: Pick<Clock, 'now'>
  /** What waits for room, by key; null: its removal does. */
  readonly #unwritten: Map<string, Row | null>

  constructor(db: Database.Database, clock: Pick<Clock, 'now'>) {
    this.#db = db
    this.#unwritten = unwrittenByDb.get(db) ?? new Map()
    unwrittenByDb.set(db, this.#unwritten)
    this.#clock = clock
  }

  /** What was written, unchecked, and when, in ms since 1970; null: nothing. */
  read(key: string): { value: unknown; writtenAt: number } | null {
    const row = this.#unwritten.has(key)
      ? this.#unwritten.get(key)
      : (prepared(this.#db, 'SELECT value, updatedAt FROM node_setting WHERE key = ?').get(key) as
          | Row
          | undefined)
    return row ? { value: JSON.parse(row.value), writtenAt: row.updatedAt } : null
  }

  /** @throws SQLite's error, and nothing has changed */
  write(key: string, value: unknown): void {
    this.#store(key, this.#rowOf(value))
  }

  /** @throws SQLite's error, and nothing has changed */
  remove(key: string): void {
    this.#store(key, null)
  }

  note(key: string, value: unknown): void {
    this.#storeOrWait(key, this.#rowOf(value))
  }

  forget(key: string): void {
    this.#storeOrWait(key, null)
  }

  #rowOf(value: unknown): Row {
    return { value: JSON.stringify(value), updatedAt: this.#clock.now() }
  }

  #store(key: string, row: Row | null): void {
    if (row === null) this.#db.prepare('DELETE FROM node_setting WHERE key = ?').run(key)
    else
      this.#db
        .prepare('INSERT OR REPLACE INTO node_setting (key, value, updatedAt) VALUES (?, ?, ?)')
        .run(key, row.value, row.updatedAt)
    this.#unwritten.delete(key)
  }

  #storeOrWait(key: string, row: Row | null): void {
    // A transaction is stored whole or not at all.
    const mayWait = !this.#db.inTransaction
    try {
      this.#store(key, row)
    } catch (error) {
      if (!mayWait || !isDiskFull(error)) throw error
      this.#unwritten.set(key, row)
    }
  }

  #tryAgain(): void {
    for (const [key, row] of [...this.#unwritten]) this.#storeOrWait(key, row)
  }
}
