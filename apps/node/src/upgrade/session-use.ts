/** Version 0.1.0 did not record when a session was used. The idle time of its sessions counts from the update. */
import type Database from 'better-sqlite3'

export function startIdleTimes(db: Database.Database): void {
  const value = <T>(sql: string) => db.prepare<[], T>(sql).pluck().get()
  // A member recorded with a later release may still run it, and must have the same rows. A single node may have no version.
  if (!value("SELECT 1 FROM node WHERE version = '' OR version LIKE '0.1.%'")) return
  const timeOf = (migration: string) =>
    Date.parse(
      value(`SELECT finished_at FROM "_prisma_migrations" WHERE migration_name = '${migration}'`) ?? '',
    )
  const [installedAt, migratedAt] = [timeOf('0001_init'), timeOf('0009_sign_in')]
  const appliedAt = value<number>('SELECT at FROM applied') ?? 0
  // Members migrate at different times, so they use the time of their last batch.
  const isSingle = value<number>('SELECT count(*) FROM node') === 1
  // For a program's token, 0 means that it was never used.
  db.prepare(
    'UPDATE session SET usedAt = ? WHERE usedAt = 0 AND createdAt BETWEEN ? AND ? AND personId IN (SELECT id FROM person WHERE can IS NULL)',
  ).run(isSingle ? Math.max(migratedAt, appliedAt) : appliedAt, installedAt, migratedAt)
}
