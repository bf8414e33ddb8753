/** Lists and sums over all files. The thread that stores them answers, because they may take long. */
import type { Row } from '@holdfast/db'
import type Database from 'better-sqlite3'

export interface LargestQuery {
  /** Numbers of the people who sent them and of the channels that have them; null: all. */
  of: { people: number[]; channels: number[] } | null
  limit: number
  offset: number
}

export type FileRecord = Row<'file', 'id' | 'size' | 'name' | 'type' | 'at' | 'personNo' | 'held'>

export interface Sum {
  /** Number of a channel or a person. */
  no: number
  files: number
  bytes: number
}

export interface Sums {
  channels: Sum[]
  people: Sum[]
}

const matching = `FROM file WHERE id NOT IN (SELECT preview FROM file WHERE preview IS NOT NULL)
  AND (@people IS NULL OR personNo IN (SELECT value FROM json_each(@people))
    OR id IN (SELECT fileId FROM file_use WHERE key >> 32 IN (SELECT value FROM json_each(@channels))))`

export class FileQueries {
  readonly #db: Database.Database

  constructor(db: Database.Database) {
    this.#db = db
  }

  /** Those without the previews, the largest first. */
  largest({ of, limit, offset }: LargestQuery): { rows: FileRecord[]; total: number } {
    const where = {
      people: of && JSON.stringify(of.people),
      channels: of && JSON.stringify(of.channels),
    }
    const rows = this.#db
      .prepare(
        `SELECT id, size, name, type, personNo, at, held ${matching} ORDER BY size DESC, id LIMIT @limit OFFSET @offset`,
      )
      .all({ ...where, limit, offset }) as FileRecord[]
    const total = this.#db.prepare(`SELECT count(*) ${matching}`).pluck().get(where) as number
    return { rows, total }
  }

  /** What each channel and each person has, the most first. */
  sums(): Sums {
    const all = (sql: string) => this.#db.prepare(sql).all() as Sum[]
    return {
      channels: all(
        `SELECT no, count(*) AS files, sum(size) AS bytes
          FROM (SELECT DISTINCT key >> 32 AS no, fileId FROM file_use) JOIN file ON file.id = fileId
          GROUP BY no ORDER BY bytes DESC`,
      ),
      people: all(
        'SELECT personNo AS no, files, bytes FROM file_sum WHERE files > 0 ORDER BY bytes DESC, no',
      ),
    }
  }

  /** How many files the log knows, and how many of them are not among `here`. */
  compare(here: readonly string[]): { files: number; missing: number } {
    const known = this.#db.prepare('SELECT id FROM file').pluck().all() as string[]
    const ids = new Set(here)
    const missing = known.filter((id) => !ids.has(id)).length
    return { files: known.length - missing, missing }
  }
}
