/** An edge node that ran 0.2.0 may have stored a name for a group conversation, which has none. */
import type Database from 'better-sqlite3'

export function dropConversationNames(db: Database.Database): void {
  db.exec("UPDATE channel SET name = NULL WHERE kind = 'direct' AND name IS NOT NULL")
}
