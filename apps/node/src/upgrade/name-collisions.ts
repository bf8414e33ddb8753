/** Version 0.1.0 stored names as they were typed, so 2 names may differ only in their Unicode form. Only an operator can choose new ones. */
import { plainName } from '@holdfast/api/contract/name-text'
import type Database from 'better-sqlite3'

/** Each set of rows whose names have the same normalised form. @param db cluster.db */
export function collidingNames(db: Database.Database, table: string): { id: string; name: string }[][] {
  const sql = `SELECT id, name FROM "${table}" WHERE name IS NOT NULL ORDER BY id`
  const rows = db.prepare<[], { id: string; name: string }>(sql).all()
  return [...Map.groupBy(rows, ({ name }) => plainName(name)).values()].filter((same) => same.length > 1)
}
