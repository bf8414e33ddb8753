import type Database from 'better-sqlite3'

/** Fills `file_use` in an edge node's replica, which 0.2.0 left empty. The triggers of edge/replica/file-uses.ts then maintain it. */
export function fillReplicaFileUses(db: Database.Database): void {
  if (db.prepare('SELECT 1 FROM file_use').get() !== undefined) return
  db.exec(`
    INSERT OR IGNORE INTO file_use (key, fileId)
    SELECT message.key, id.value
    FROM message, json_each(message.files) view, json_each(json_array(view.value ->> 'id', view.value ->> 'preview')) id
    WHERE message.files IS NOT NULL AND id.value IS NOT NULL AND view.value ->> 'expired' IS NULL`)
}
