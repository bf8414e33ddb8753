/**
 * Who fetched which file from this node, and when first. What is new is written together after a moment, so that no download waits for
 * the disk; a power cut loses that moment. On a full disk it waits for room.
 */
import type Database from 'better-sqlite3'
import { isDiskFull } from '../../platform/disk.ts'

const writeAfterMs = 1000
/** The oldest go first. */
const maxFetches = 200_000
/** Fetches that wait to be written; later ones are not noted. */
const maxWaiting = 50_000
/** People who are told of one file. */
const shownFetches = 200

export interface Fetch {
  personId: string
  /** Milliseconds since 1970. */
  at: number
}

export class Fetches {
  readonly #db: Database.Database
  readonly #now: () => number
  readonly #known: Database.Statement
  readonly #new = new Map<string, [fileId: string, personId: string, at: number]>()
  /** Files whose fetches are still to be removed. */
  readonly #gone = new Set<string>()
  #timer: NodeJS.Timeout | null = null

  constructor(db: Database.Database, now: () => number) {
    this.#db = db
    this.#now = now
    this.#known = db.prepare('SELECT 1 FROM file_fetch WHERE fileId = ? AND personId = ?')
  }

  /** A player asks for hundreds of parts of one film: only the first time counts. */
  note(fileId: string, personId: string, at = this.#now()): void {
    const key = `${fileId} ${personId}`
    if (this.#new.has(key) || this.#new.size >= maxWaiting) return
    if (this.#known.get(fileId, personId) !== undefined) return
    this.#new.set(key, [fileId, personId, at])
    this.#writeLater()
  }

  of(fileId: string): Fetch[] {
    this.write()
    return this.#db
      .prepare('SELECT personId, at FROM file_fetch WHERE fileId = ? ORDER BY at LIMIT ?')
      .all(fileId, shownFetches) as Fetch[]
  }

  /** The oldest records after a number. An edge node reports them to the core. */
  after(no: number, limit: number): (Fetch & { no: number; fileId: string })[] {
    return this.#db
      .prepare<[number, number], Fetch & { no: number; fileId: string }>(
        'SELECT no, fileId, personId, at FROM file_fetch WHERE no > ? ORDER BY no LIMIT ?',
      )
      .all(no, limit)
  }

  /** The files are gone. */
  forget(fileIds: readonly string[]): void {
    for (const id of fileIds) this.#gone.add(id)
    this.write()
  }

  write(): void {
    if (this.#timer) clearTimeout(this.#timer)
    this.#timer = null
    if (this.#new.size + this.#gone.size === 0 || !this.#db.open) return
    try {
      this.#db.transaction(() => this.#store())()
      this.#new.clear()
      this.#gone.clear()
    } catch (error) {
      if (!isDiskFull(error)) throw error
      this.#writeLater()
    }
  }

  #writeLater(): void {
    this.#timer ??= setTimeout(() => this.write(), writeAfterMs).unref()
  }

  #store(): void {
    const db = this.#db
    const insert = db.prepare('INSERT OR IGNORE INTO file_fetch (fileId, personId, at) VALUES (?, ?, ?)')
    for (const fetch of this.#new.values()) insert.run(...fetch)
    const remove = db.prepare('DELETE FROM file_fetch WHERE fileId = ?')
    for (const id of this.#gone) remove.run(id)
    db.prepare('DELETE FROM file_fetch WHERE no <= (SELECT max(no) FROM file_fetch) - ?').run(maxFetches)
  }
}
