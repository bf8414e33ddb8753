import { cpSync, mkdirSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { migrate, openDatabase, outboxMigrations } from '@holdfast/db'
import { temporaryFolder } from '@holdfast/db/folder-fixture'
import Database from 'better-sqlite3'
import { expect, it } from 'vitest'
import { unpackFixture } from '../../../test/compat/fixture.ts'
import { Outbox } from './outbox.ts'

/** The statements that 0.3.0 runs at every start. */
const startOf030 = `
  CREATE TABLE IF NOT EXISTS waiting (n INTEGER PRIMARY KEY AUTOINCREMENT, personNo INTEGER NOT NULL, channelNo INTEGER NOT NULL, clientId TEXT NOT NULL,
    command TEXT NOT NULL, at INTEGER NOT NULL, isUrgent INTEGER NOT NULL, proof TEXT, writer TEXT, UNIQUE (personNo, clientId)) STRICT;
  CREATE INDEX IF NOT EXISTS urgent ON waiting (personNo, channelNo, n) WHERE isUrgent = 1;
  CREATE TABLE IF NOT EXISTS voice (tokenHash TEXT PRIMARY KEY, personNo INTEGER NOT NULL, proof TEXT, nonce TEXT NOT NULL) STRICT, WITHOUT ROWID;
  CREATE TABLE IF NOT EXISTS ended (tokenHash TEXT PRIMARY KEY, personNo INTEGER NOT NULL) STRICT, WITHOUT ROWID;
  CREATE TABLE IF NOT EXISTS moved (channelNo INTEGER, personNo INTEGER, PRIMARY KEY (channelNo, personNo)) STRICT, WITHOUT ROWID;
  CREATE TABLE IF NOT EXISTS carried (no INTEGER PRIMARY KEY, id TEXT NOT NULL) STRICT;
  PRAGMA user_version = 5;
  CREATE TABLE IF NOT EXISTS withdrawn (personNo INTEGER, clientId TEXT, deletion INTEGER NOT NULL, PRIMARY KEY (personNo, clientId)) STRICT, WITHOUT ROWID;
  DELETE FROM withdrawn WHERE deletion NOT IN (SELECT n FROM waiting);
`

const queue = (outbox: Outbox, clientId: string) =>
  outbox.keep(
    [{ personNo: 1, channelNo: 1, clientId, command: '{}', at: 1, isUrgent: false, writer: null }],
    [],
    () => null,
  )

const schemaOf = (db: Database.Database) =>
  db
    .prepare<[], string>('SELECT coalesce(sql, name) FROM sqlite_schema ORDER BY name')
    .pluck()
    .all()
    .map((sql) => sql.replaceAll(/\s+/g, ' '))

function rowsOf(db: Database.Database) {
  const tables = db.prepare("SELECT name FROM sqlite_schema WHERE type = 'table'").pluck().all()
  return Object.fromEntries(tables.map((table) => [table, db.prepare(`SELECT * FROM ${table}`).all()]))
}

it.each(['0.2.0', '0.3.0'])(
  'migrates the outbox of %s to the current schema and keeps every row',
  async (version) => {
    using fixture = await unpackFixture(version)
    const db = openDatabase(join(fixture.folder, 'edge/outbox.db'), { role: 'writer' })
    const before = rowsOf(db)
    expect(before.waiting).not.toEqual([])
    expect(new Outbox(db).after(0, 1000)).toHaveLength(before.waiting.length)
    expect(rowsOf(db)).toMatchObject(before)
    const fresh = new Database(':memory:')
    migrate(fresh, outboxMigrations)
    expect(schemaOf(db)).toEqual(schemaOf(fresh))
    db.close()
  },
)

it('keeps the queue in order through an update, a rollback to 0.3.0 and a second update', () => {
  const db = new Database(':memory:')
  const run030 = (clientId: string) =>
    db.exec(`${startOf030}
      INSERT INTO waiting (personNo, channelNo, clientId, command, at, isUrgent) VALUES (1, 1, '${clientId}', '{}', 1, 0);
      INSERT OR REPLACE INTO withdrawn VALUES (1, '${clientId}-target', last_insert_rowid())`)
  run030('before')
  queue(new Outbox(db), 'trial')
  run030('rolled-back')
  const outbox = new Outbox(db)
  expect(queue(outbox, 'before')).toEqual(['known'])
  expect(outbox.newest(10).map(({ clientId }) => clientId)).toEqual(['before', 'trial', 'rolled-back'])
  expect(rowsOf(db).withdrawn).toHaveLength(2)
})

it('opens an outbox that a later version migrated before its rollback', () => {
  using later = temporaryFolder()
  cpSync(outboxMigrations, later.path, { recursive: true })
  mkdirSync(join(later.path, '9999_later'))
  writeFileSync(join(later.path, '9999_later/migration.sql'), 'ALTER TABLE waiting ADD COLUMN later TEXT')
  const db = new Database(':memory:')
  queue(new Outbox(db), 'before')
  migrate(db, later.path)
  const outbox = new Outbox(db)
  queue(outbox, 'after')
  expect(outbox.counts()).toEqual([[1, 1, 2]])
  expect(migrate(db, later.path)).toEqual([])
})
