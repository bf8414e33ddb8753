/** Reads the cluster.db of a node, which may be running. */
import { join } from 'node:path'
import { openDatabase } from '@holdfast/db'
import type Database from 'better-sqlite3'
import { Directory } from '../../src/state/directory.ts'
import { repairs } from '../../src/upgrade/repairs/repairs.ts'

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

/** Whether the leader has yet to propose a repair of old data. */
export const hasDueRepair = (dataDir: string): boolean =>
  read(dataDir, (db) => {
    const directory = new Directory(db)
    directory.load()
    const all = <T>(sql: string, ...args: unknown[]) => db.prepare(sql).all(...args) as T[]
    return Object.values(repairs).some(({ isDue }) => isDue({ directory, all }))
  })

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
