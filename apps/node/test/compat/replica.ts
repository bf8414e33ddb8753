/** Reads the cluster.db of a node, which may be running. */
import { join } from 'node:path'
import { openDatabase } from '@holdfast/db'
import type Database from 'better-sqlite3'

export interface Replica {
  /** The number of applied batches. */
  index: number
  /** The state chain after them, in hex. */
  chain: string
  /** The rows of each table as JSON, sorted. Each node has its own record of migrations, which is omitted. */
  tables: Record<string, string[]>
}

function read<T>(dataDir: string, work: (db: Database.Database) => T): T {
  const db = openDatabase(join(dataDir, 'cluster.db'), { role: 'reader', readonly: true })
  try {
    return db.transaction(work)(db)
  } finally {
    db.close()
  }
}

const positionOf = (db: Database.Database) =>
  db.prepare('SELECT "index", lower(hex(chain)) AS chain FROM applied').get() as Omit<Replica, 'tables'>

export const appliedIndex = (dataDir: string): number => read(dataDir, positionOf).index

export const readReplica = (dataDir: string): Replica =>
  read(dataDir, (db) => {
    const names = db
      .prepare("SELECT name FROM sqlite_schema WHERE type = 'table' AND name != '_prisma_migrations'")
      .pluck()
      .all() as string[]
    const rowsOf = (name: string) =>
      db
        .prepare(`SELECT * FROM "${name}"`)
        .all()
        .map((row) => JSON.stringify(row))
        .toSorted()
    return { ...positionOf(db), tables: Object.fromEntries(names.map((name) => [name, rowsOf(name)])) }
  })
