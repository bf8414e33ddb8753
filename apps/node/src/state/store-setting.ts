import type { Applying } from './applying.ts'
import type { SettingKey, SettingValue } from './settings/table.ts'
import { type SourceRecord, writeSource } from './source-table.ts'

/** Replaces a replicated setting, whose version counts the changes. */
export function storeSetting<Key extends SettingKey>(
  applying: Applying,
  key: Key,
  value: SettingValue<Key>,
): void {
  applying.run(
    'INSERT INTO setting (key, value, updatedAt) VALUES (?, ?, ?) ON CONFLICT (key) DO UPDATE SET value = excluded.value, version = version + 1, updatedAt = excluded.updatedAt',
    key,
    JSON.stringify(value),
    applying.at,
  )
  applying.changed('setting', key)
}

/** Sets some fields of a source. */
export function storeSource(applying: Applying, id: string, fields: Partial<SourceRecord>): void {
  writeSource(applying.db, id, fields)
  applying.changed('source', id)
}

export function deleteSetting(applying: Applying, key: SettingKey): void {
  if (applying.run('DELETE FROM setting WHERE key = ?', key).changes > 0) applying.changed('setting', key)
}
