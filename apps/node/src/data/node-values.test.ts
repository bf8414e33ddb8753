import { migrate, nodeMigrations } from '@holdfast/db'
import Database from 'better-sqlite3'
import { afterEach, expect, test, vi } from 'vitest'
import { NodeValues } from './node-values.ts'

const clock = { now: () => 5 }
/** It needs pages of its own. */
const large = 'x'.repeat(200_000)

function fullDatabase() {
  vi.useFakeTimers()
  const db = new Database(':memory:')
  migrate(db, nodeMigrations)
  db.pragma('max_page_count = 1')
  return {
    db,
    values: new NodeValues(db, clock),
    stored: (key: string) => new NodeValues(db, clock).read(key)?.value,
    makeRoom: () => db.pragma('max_page_count = 10000'),
  }
}

afterEach(() => void vi.useRealTimers())

test('what a node finds out counts at once on a full disk, and is stored when there is room', () => {
  const { values, stored, makeRoom } = fullDatabase()
  values.note('holds', large)
  vi.runOnlyPendingTimers()
  expect([values.read('holds')?.value, stored('holds')]).toEqual([large, undefined])
  makeRoom()
  vi.runOnlyPendingTimers()
  expect(stored('holds')).toBe(large)
})

test('what waited for room does not undo what came after it', () => {
  const { values, stored, makeRoom } = fullDatabase()
  values.note('written', large)
  values.note('forgotten', large)
  makeRoom()
  values.write('written', 'newer')
  values.forget('forgotten')
  vi.runOnlyPendingTimers()
  expect([stored('written'), stored('forgotten')]).toEqual(['newer', undefined])
})

test('what somebody asked for, and a part of a transaction, fail on a full disk and change nothing', () => {
  const { db, values } = fullDatabase()
  expect(() => values.write('settings', large)).toThrow(/full/)
  expect(db.transaction(() => values.note('settings', large))).toThrow(/full/)
  expect(values.read('settings')).toBeNull()
})
