import { existsSync } from 'node:fs'
import { join } from 'node:path'
import Database from 'better-sqlite3'
import { isUnusableBy } from '../../state/apply/backup.ts'
import { readSetting } from '../../state/settings/settings.ts'

/** Migrations that the databases of a data folder have, by database; none when there is no database. */
export function appliedMigrations(nodeFolder: string): Record<string, string[]> {
  return Object.fromEntries(
    ['cluster', 'node'].map((name) => [name, migrationsOf(join(nodeFolder, `${name}.db`))]),
  )
}

function migrationsOf(file: string): string[] {
  if (!existsSync(file)) return []
  const database = new Database(file, { readonly: true, fileMustExist: true })
  try {
    return database
      .prepare('SELECT migration_name FROM _prisma_migrations WHERE finished_at IS NOT NULL ORDER BY 1')
      .pluck()
      .all() as string[]
  } finally {
    database.close()
  }
}

/** When the newest backup of any node was made, in milliseconds since 1970; null when none is known, or a test found it damaged. */
export function newestBackupAt(nodeFolder: string): number | null {
  const file = join(nodeFolder, 'cluster.db')
  if (!existsSync(file)) return null
  const database = new Database(file, { readonly: true, fileMustExist: true })
  try {
    const failures = readSetting(database, 'backup-failures')
    const made = Object.values(readSetting(database, 'backup-made'))
    const times = made.filter((each) => !isUnusableBy(failures, each)).map(({ at }) => at)
    return times.length === 0 ? null : Math.max(...times)
  } finally {
    database.close()
  }
}
