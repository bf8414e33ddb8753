import type { Row } from '@holdfast/db'
import type Database from 'better-sqlite3'
import { declarationOf, type SettingKey, type SettingValue } from './table.ts'

/** A stored value is never parsed through its schema, which differs between versions: see "Settings" in ../DESIGN.md. */
const orDefault = <Key extends SettingKey>(key: Key, stored: unknown) =>
  (stored ?? declarationOf(key)?.default) as SettingValue<Key>

/** Reads a setting from the database, for callers without an up-to-date `Directory`. */
export function readSetting<Key extends SettingKey>(db: Database.Database, key: Key): SettingValue<Key> {
  const text = db.prepare<[Key], string>('SELECT value FROM setting WHERE key = ?').pluck().get(key)
  return orDefault(key, JSON.parse(text ?? 'null'))
}

export const settingUpdatedAt = (db: Database.Database, key: SettingKey): number | undefined =>
  db.prepare<[string], number>('SELECT updatedAt FROM setting WHERE key = ?').pluck().get(key)

/** The replicated settings in memory. Values and defaults are shared, so callers must not modify them. */
export class Settings {
  private readonly rows = new Map<string, { value: unknown; version: number }>()

  get<Key extends SettingKey>(key: Key): SettingValue<Key> {
    return orDefault(key, this.rows.get(key)?.value)
  }

  /** The number of writes; 0 while no value is stored. */
  version(key: SettingKey): number {
    return this.rows.get(key)?.version ?? 0
  }

  has(key: SettingKey): boolean {
    return this.rows.has(key)
  }

  keys(): Iterable<string> {
    return this.rows.keys()
  }

  /** Whether the stored value fails its schema. Unlike parsing, encoding also detects a missing field that has a default. */
  isInvalid(key: string): boolean {
    const row = this.rows.get(key)
    return row !== undefined && declarationOf(key)?.schema.safeEncode(row.value).success === false
  }

  load(key: string, row: Row<'setting', 'value' | 'version'> | undefined): void {
    if (row) this.rows.set(key, { value: JSON.parse(row.value), version: row.version })
    else this.rows.delete(key)
  }

  clear(): void {
    this.rows.clear()
  }
}
