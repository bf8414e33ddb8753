/** The current names of what audit events refer to by ID. Files are left out, because only a channel's readers may see their names. */
import type Database from 'better-sqlite3'
import { fold } from './text-match.ts'

const named = `
  SELECT id, displayName AS title, name FROM person WHERE status <> 'erased'
  UNION ALL SELECT id, name, name FROM channel WHERE name IS NOT NULL
  ${['"group"', 'device', 'node', 'edge'].map((table) => `UNION ALL SELECT id, name, name FROM ${table}`).join(' ')}`

interface Named {
  id: string
  title: string
  name: string
}

export function namesOf(db: Database.Database, ids: readonly string[]): Map<string, string> {
  const sql = `SELECT id, title FROM (${named}) WHERE id IN (SELECT value FROM json_each(?))`
  return new Map(db.prepare(sql).raw().all(JSON.stringify(ids)) as [string, string][])
}

/** The IDs of everything whose name or display name contains `text`. */
export function idsNamed(db: Database.Database, text: string): string[] {
  const wanted = fold(text)
  return (db.prepare(named).all() as Named[])
    .filter(({ title, name }) => fold(title).includes(wanted) || fold(name).includes(wanted))
    .map(({ id }) => id)
}
