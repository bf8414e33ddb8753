import { migrate, nodeMigrations } from '@holdfast/db'
import Database from 'better-sqlite3'
import { expect, test } from 'vitest'
import { NodeValues } from '../../../../data/node-values.ts'
import { systemClock } from '../../../../platform/clock.ts'
import { ClosedLinks } from './closed-links.ts'

test('the start of an outage that is not recorded yet survives a restart', () => {
  const db = new Database(':memory:')
  migrate(db, nodeMigrations)
  const start = () => new ClosedLinks(new NodeValues(db, systemClock))
  const links = start()
  links.set('pier', 1000)
  links.set('gate', 2000)
  links.forget((id) => id === 'gate')
  const restarted = start()
  expect([restarted.get('pier'), restarted.get('gate')]).toEqual([1000, undefined])
  restarted.stop()
  db.close()
  expect(() => restarted.set('gate', 3000)).not.toThrow()
})
