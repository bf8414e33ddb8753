/** Cluster databases for tests, which ask for hundreds: the migrations run once in a process. */
import { readFileSync, writeFileSync } from 'node:fs'
import { clusterMigrations, migrate, openDatabase } from '@holdfast/db'

let empty: Buffer | undefined

/** Makes a file that has the schema of this version, and nothing in it. */
export function writeEmptyDatabase(file: string): void {
  if (empty) {
    writeFileSync(file, empty, { mode: 0o600, flag: 'wx' })
    return
  }
  const db = openDatabase(file, { role: 'writer', synchronous: 'NORMAL' })
  // The books of migrations hold a time and a random id; fixed ones make equal databases equal in each byte.
  migrate(db, clusterMigrations, () => 0)
  db.exec('UPDATE _prisma_migrations SET id = migration_name')
  db.close()
  empty = readFileSync(file)
}
