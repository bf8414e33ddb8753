import { databaseLimits } from '@holdfast/db'
import type Database from 'better-sqlite3'
import { Job } from '../platform/jobs/job.ts'

const intervalMs = 10_000
/** The writer waits this long for readers. After that, the next interval tries again. */
const busyTimeoutMs = 50

/** The columns of cluster.db whose change removes a text or a key. An erasure changes a person's `name`, which purges the other names too. */
export const textTables = {
  message: 'body, files, data',
  set_aside: 'body',
  person: 'name',
  file_key: 'secret',
}

/** @param run asks the thread that writes the databases */
export const walPurgeJob = (run: () => Promise<unknown>): Job =>
  new Job({ name: 'wal-purge', everyMs: intervalMs, run })

/**
 * Empties a database's write-ahead log soon after text was deleted or replaced, because the log keeps earlier versions of
 * each page. Temporary triggers notice every such statement and cost inserts nothing.
 * @param tables the text columns of each table, as an SQL list
 * @returns the function that purges the log if that is due
 */
export function purgeWal(db: Database.Database, tables: Record<string, string>): () => void {
  // The previous process may have been killed before its purge.
  let isDue = true
  db.function('text_removed', () => {
    isDue = true
    return null
  })
  // Otherwise INSERT OR REPLACE fires no delete trigger.
  db.pragma('recursive_triggers = ON')
  for (const [table, columns] of Object.entries(tables))
    db.exec(`
      CREATE TEMP TRIGGER ${table}_deleted AFTER DELETE ON main.${table} BEGIN SELECT text_removed(); END;
      CREATE TEMP TRIGGER ${table}_replaced AFTER UPDATE OF ${columns} ON main.${table}
        WHEN (${columns.replaceAll(/\w+/g, 'old.$&')}) IS NOT (${columns.replaceAll(/\w+/g, 'new.$&')}) BEGIN SELECT text_removed(); END;
    `)
  return () => {
    if (isDue) isDue = !truncate(db)
  }
}

function truncate(db: Database.Database): boolean {
  db.pragma(`busy_timeout = ${busyTimeoutMs}`)
  try {
    return db.pragma('wal_checkpoint(TRUNCATE)', { simple: true }) === 0
  } finally {
    db.pragma(`busy_timeout = ${databaseLimits.busyTimeoutMs}`)
  }
}
