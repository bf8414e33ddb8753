/** The table `source` in memory, and the conversion between its rows and records. */
import type { SnmpUserView } from '@holdfast/api/contract/snmp-users'
import type { SourceSettings } from '@holdfast/api/contract/source-rules'
import type { DeviceRule } from '@holdfast/api/contract/tokens'
import { prepared, type Row } from '@holdfast/db'
import type Database from 'better-sqlite3'
import type { SnmpCredentials } from '../trust/snmp-keys.ts'

export interface StoredSnmpUser {
  view: SnmpUserView
  /** The user with its passwords, encrypted. */
  sealed: string
}

export interface SourceRoute {
  id: string
  name: string | null
  maySend: boolean
}

/** Never return it whole from the API, because it contains the SNMPv3 user's secrets. */
export interface SourceRecord extends SourceSettings {
  /** The number of changes to its `SourceSettings`. */
  version: number
  alarmRule: DeviceRule | null
  heartbeatEveryMs: number | null
  /** When the heartbeat was set or removed; null: it never had one. The alarm of a removed heartbeat may still be active. */
  heartbeatSetAt: number | null
  /** A chat bot has raised an alarm, which makes it a source. */
  hasRung: boolean
  /** The IDs of its assigned channels; null: it has no list. See `program-channels.ts`. */
  channels: string[] | null
  /** An edge node cannot decrypt the core's passwords, so it has derived keys instead. */
  snmpUser: StoredSnmpUser | SnmpCredentials | null
  /** Only at an edge node: a device's assigned channels, including those that the node does not replicate. */
  routes: SourceRoute[]
}

/** The record of an account without a row. */
export const defaultSource: SourceRecord = {
  ...{ version: 0, rules: [], presets: [], keysSpanTopics: true, alarmRule: null, hasRung: false },
  ...{ heartbeatEveryMs: null, heartbeatSetAt: null, channels: null, snmpUser: null, routes: [] },
}

const jsonColumns = ['rules', 'presets', 'examples', 'alarmRule', 'channels', 'snmpUser', 'routes'] as const

/** A value of a `SourceRecord` as its column stores it. */
export function columnValue(value: unknown): string | number | null {
  if (value === undefined || value === null) return null
  if (typeof value === 'string') return value
  return typeof value === 'object' ? JSON.stringify(value) : Number(value)
}

/** Sets some fields of a source's row, and creates the row if necessary. */
export function writeSource(db: Database.Database, id: string, fields: Partial<SourceRecord>): void {
  const names = Object.keys(fields)
  prepared(
    db,
    `INSERT INTO source (id, ${names}) VALUES (?, ${names.map(() => '?')})
     ON CONFLICT (id) DO UPDATE SET ${names.map((name) => `${name} = excluded.${name}`)}`,
  ).run(id, ...Object.values(fields).map(columnValue))
}

/** Like a setting, a stored value is never parsed through its schema: see "Settings" in DESIGN.md. */
export class SourceTable {
  readonly #db: Database.Database
  readonly #stored = new Map<string, { row: Row<'source'>; record: SourceRecord }>()

  constructor(db: Database.Database) {
    this.#db = db
  }

  /** A change replaces the record, but keeps the objects of its unchanged fields. Callers must not modify them. */
  get(id: string): SourceRecord {
    return this.#stored.get(id)?.record ?? defaultSource
  }

  load(): void {
    this.#stored.clear()
    for (const row of prepared(this.#db, 'SELECT * FROM source').all()) this.#put(row as Row<'source'>)
  }

  /** Reloads 1 record, or forgets it when its row is gone. */
  refresh(id: string): void {
    const row = prepared(this.#db, 'SELECT * FROM source WHERE id = ?').get(id)
    if (row) this.#put(row as Row<'source'>)
    else this.#stored.delete(id)
  }

  #put(row: Row<'source'>): void {
    const { id, version, keysSpanTopics, isLog, encoding, heartbeatEveryMs, heartbeatSetAt } = row
    const previous = this.#stored.get(id)
    const record: SourceRecord = {
      ...defaultSource,
      ...{ version, keysSpanTopics: Boolean(keysSpanTopics), heartbeatEveryMs, heartbeatSetAt },
      hasRung: Boolean(row.hasRung),
      ...(isLog !== null && { isLog: Boolean(isLog) }),
      ...(encoding !== null && { encoding }),
    }
    for (const name of jsonColumns) {
      const text = row[name]
      if (text !== null)
        record[name] = text === previous?.row[name] ? previous.record[name] : JSON.parse(text)
    }
    this.#stored.set(id, { row, record })
  }
}
