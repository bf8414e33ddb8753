import { migrate, nodeMigrations } from '@holdfast/db'
import Database from 'better-sqlite3'
import { onTestFinished } from 'vitest'
import type { Clock } from '../platform/clock.ts'
import { NodeValues } from './node-values.ts'

/** The values of an empty node.db, which is closed after the test. */
export function testValues(clock: Pick<Clock, 'now'>): NodeValues {
  const db = new Database(':memory:')
  onTestFinished(() => void db.close())
  migrate(db, nodeMigrations)
  return new NodeValues(db, clock)
}
