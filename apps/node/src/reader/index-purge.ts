import type Database from 'better-sqlite3'

/** Work per step: words that are checked, and pages that a merge writes. */
const stepWords = 2000
const stepPages = 250
/** A purge rewrites the whole index, so a requested one waits this many times the working time of the previous one. */
const pauseFactor = 200

/**
 * Removes deleted terms from the index file, where they otherwise stay in FTS5 segments and in `compound`. It runs in small steps
 * and continues after a restart: the table `purge` has a row while it runs, and `purge_request` while one waits.
 */
export class IndexPurge {
  readonly #index: Database.Database
  #workedMs = 0
  #notBefore = 0

  constructor(index: Database.Database) {
    this.#index = index
  }

  /** Starts again if it is already running. */
  begin(): void {
    this.#index.exec('INSERT OR REPLACE INTO purge (one, wordId, isMerging) VALUES (1, 0, 0)')
  }

  /** Asks for a purge after the running one and its pause. */
  request(): void {
    this.#index.exec('INSERT OR IGNORE INTO purge_request (one) VALUES (1)')
  }

  /** False when there was nothing to do. */
  step(): boolean {
    const index = this.#index
    const startedAt = performance.now()
    const state = index
      .prepare<[], { wordId: number; isMerging: number }>('SELECT wordId, isMerging FROM purge')
      .get()
    if (state === undefined) return startedAt >= this.#notBefore && this.#beginRequested()
    const isDone = index.transaction(() => !this.#dropWords(state.wordId) && !this.#merge(state.isMerging))()
    this.#workedMs += performance.now() - startedAt
    if (isDone) {
      this.#notBefore = performance.now() + this.#workedMs * pauseFactor
      this.#workedMs = 0
      index.exec('DELETE FROM purge')
      index.pragma('wal_checkpoint(TRUNCATE)')
    }
    return true
  }

  #beginRequested(): boolean {
    const index = this.#index
    if (index.prepare('SELECT 1 FROM purge_request').get() === undefined) return false
    index.transaction(() => {
      index.exec('DELETE FROM purge_request')
      this.begin()
    })()
    return true
  }

  /** Drops the words that no entry contains; false: all were checked. */
  #dropWords(afterId: number): boolean {
    const index = this.#index
    const words = index
      .prepare<[number, number], { id: number; word: string }>(
        'SELECT id, word FROM compound WHERE id > ? ORDER BY id LIMIT ?',
      )
      .all(afterId, stepWords)
    if (words.length === 0) return false
    const find = index.prepare('SELECT 1 FROM entry WHERE entry MATCH ? LIMIT 1')
    for (const { id, word } of words) {
      if (find.get(`"${word}"`) !== undefined) continue
      index.prepare("INSERT INTO inside (inside, rowid, word) VALUES ('delete', ?, ?)").run(id, word)
      index.prepare('DELETE FROM compound WHERE id = ?').run(id)
    }
    index.prepare('UPDATE purge SET wordId = ?').run(words.at(-1)?.id)
    return true
  }

  /** An incremental `optimize`, as the FTS5 manual describes it under "The 'merge' Command"; false: it is complete. */
  #merge(isMerging: number): boolean {
    const index = this.#index
    const changes = index.prepare<[], number>('SELECT total_changes()').pluck()
    const before = changes.get() ?? 0
    index.exec(`INSERT INTO entry (entry, rank) VALUES ('merge', ${isMerging ? stepPages : -stepPages})`)
    const hasMerged = (changes.get() ?? 0) - before >= 2
    index.exec('UPDATE purge SET isMerging = 1')
    return hasMerged
  }
}
