import type Database from 'better-sqlite3'

const usesSql = `
  INSERT OR IGNORE INTO file_use (key, fileId)
  SELECT new.key, id.value FROM json_each(new.files) view, json_each(json_array(view.value ->> 'id', view.value ->> 'preview')) id
  WHERE new.files IS NOT NULL AND id.value IS NOT NULL AND view.value ->> 'expired' IS NULL`

/** Derives `file_use` from the replicated messages, so that the core's queries for files also work at an edge node. */
export function deriveFileUses(db: Database.Database): void {
  const derive = `BEGIN DELETE FROM file_use WHERE key = new.key; ${usesSql}; END`
  db.exec(`
    CREATE TEMP TRIGGER file_use_insert AFTER INSERT ON message ${derive};
    CREATE TEMP TRIGGER file_use_update AFTER UPDATE OF files ON message ${derive};
    CREATE TEMP TRIGGER file_use_delete AFTER DELETE ON message WHEN old.files IS NOT NULL
      BEGIN DELETE FROM file_use WHERE key = old.key; END`)
}
