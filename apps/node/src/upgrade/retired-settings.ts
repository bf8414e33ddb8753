/** Settings that neither this release nor the previous one reads. */
import type Database from 'better-sqlite3'

export function dropRetiredSettings(db: Database.Database): void {
  db.exec("DELETE FROM setting WHERE key IN ('scrubbed-people', 'pasts')")
}
