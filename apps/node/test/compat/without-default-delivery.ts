import { join } from 'node:path'
import Database from 'better-sqlite3'

/**
 * Switches the default delivery off in a stopped node. A fixture has open alerts, which would add conversations, alarms and pager
 * notifications to the recorded ones, more of them the longer a test runs.
 */
export function switchOffDefaultDelivery(dataDir: string): void {
  const db = new Database(join(dataDir, 'cluster.db'), { fileMustExist: true })
  try {
    db.exec("INSERT INTO setting (key, value, updatedAt) VALUES ('alerts.defaultOff', 'true', 0)")
  } finally {
    db.close()
  }
}
