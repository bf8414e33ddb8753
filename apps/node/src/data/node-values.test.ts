import { migrate, nodeMigrations } from '@holdfast/db'
import Database from 'better-sqlite3'
import { expect, test } from 'vitest'
import { startJobs } from '../platform/jobs/jobs-fixture.ts'
import { NodeValues } from './node-values.ts'

const clock = { now: () => 5 }
/** It needs pages of its own. */
const large = 'x'.repeat(200_000)

function fullDatabase() {
  const db = new Database(':memory:')
  migrate(db, nodeMigrations)
  db.pragma('max_page_count = 1')
  const values = new NodeValues(db, clock)
  const jobs = startJobs({ jobs: [new NodeValues(db, clock).job] })
  return {
    db,
    values,
    retry: () => jobs.clock.advance(5000),
    stored: (key: string) =>
      db.prepare("SELECT value ->> '$' FROM node_setting WHERE key = ?").pluck().get(key),
    makeRoom: () => db.pragma('max_page_count = 10000'),
  }
}

test('what a node finds out counts at once on a full disk, and is stored when there is room', async () => {
  const { values, stored, makeRoom, retry } = fullDatabase()
  values.note('holds', large)
  await retry()
  expect([values.read('holds')?.value, stored('holds')]).toEqual([large, undefined])
  makeRoom()
  await retry()
  expect(stored('holds')).toBe(large)
})

test('what waited for room does not undo what came after it', async () => {
  const { values, stored, makeRoom, retry } = fullDatabase()
  values.note('written', large)
  values.note('forgotten', large)
  makeRoom()
  values.write('written', 'newer')
  values.forget('forgotten')
  await retry()
  expect([stored('written'), stored('forgotten')]).toEqual(['newer', undefined])
})

test('what somebody asked for, and a part of a transaction, fail on a full disk and change nothing', () => {
  const { db, values } = fullDatabase()
  expect(() => values.write('settings', large)).toThrow(/full/)
  expect(db.transaction(() => values.note('settings', large))).toThrow(/full/)
  expect(values.read('settings')).toBeNull()
})
