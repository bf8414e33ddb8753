import { clusterMigrations, migrate } from '@holdfast/db'
import Database from 'better-sqlite3'
import { expect, test } from 'vitest'
import { type UpgradeStep, upgradeState } from './upgrade.ts'

function emptyState(): Database.Database {
  const db = new Database(':memory:')
  migrate(db, clusterMigrations)
  return db
}

const store = (db: Database.Database, key: string) =>
  db.prepare(`INSERT INTO setting (key, value, version, updatedAt) VALUES (?, '"x"', 1, 0)`).run(key)

test('a new database is left unchanged', () => {
  const db = emptyState()
  const before = db.serialize()
  upgradeState(db)
  expect(db.serialize().equals(before)).toBe(true)
})

test('a partial replica skips the steps that need the whole state', () => {
  const db = emptyState()
  const ran: string[] = []
  const steps = (['core', 'all'] as const).map((on): UpgradeStep => ({ on, run: () => ran.push(on) }))
  upgradeState(db, steps)
  store(db, 'followed')
  upgradeState(db, steps)
  expect(ran).toEqual(['core', 'all', 'all'])
})

test('a step that throws undoes the steps before it', () => {
  const db = emptyState()
  const step: UpgradeStep = { on: 'all', run: () => store(db, 'facility') }
  expect(() => upgradeState(db, [step, step])).toThrow('UNIQUE')
  expect(db.prepare('SELECT count(*) FROM setting').pluck().get()).toBe(0)
})
