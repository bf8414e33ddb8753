import { mkdtempSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { msg } from '@holdfast/api/contract/node-text'
import { migrate, nodeMigrations, openDatabase } from '@holdfast/db'
import { expect, onTestFinished, test } from 'vitest'
import { Alerts } from '../platform/alerts.ts'
import { systemClock } from '../platform/clock.ts'
import { Holds } from './holds.ts'
import { NodeValues } from './node-values.ts'

function openNode() {
  const folder = mkdtempSync(join(tmpdir(), 'holdfast-holds-'))
  const db = openDatabase(join(folder, 'node.db'), { role: 'writer' })
  migrate(db, nodeMigrations)
  onTestFinished(() => {
    db.close()
    rmSync(folder, { recursive: true, force: true })
  })
  const values = new NodeValues(db, systemClock)
  return () => {
    const alerts = new Alerts(systemClock)
    return { alerts, holds: new Holds(values, alerts) }
  }
}

test('a reason keeps its ID and values over a restart', () => {
  const start = openNode()
  start().holds.set('clone', msg`${'node2'} runs as this node.`)
  expect(start().holds.reason).toEqual({ id: '{0} runs as this node.', values: ['node2'] })
})

test('a reason lasts over a restart until it is released, and others stay', () => {
  const start = openNode()
  const before = start()
  before.holds.set('clone', 'Another machine runs as this node.')
  before.holds.set('rollback', 'An old state was put back.')

  const after = start()
  expect(after.holds.reason).toBe('Another machine runs as this node.')
  expect(after.alerts.list().map(({ code }) => code)).toEqual(['clone', 'rollback'])
  after.holds.release('clone')
  expect(after.holds.reason).toBe('An old state was put back.')
  expect(after.alerts.list().map(({ code }) => code)).toEqual(['rollback'])
  expect(start().holds.has('clone')).toBe(false)
})

test('who listens hears each change once', () => {
  const { holds } = openNode()()
  const heard: (string | null)[] = []
  holds.onChange((reason) => heard.push(reason))
  holds.set('clone', 'Another machine runs as this node.')
  holds.set('clone', 'Another machine runs as this node.')
  holds.release('clone')
  holds.release('clone')
  expect(heard).toEqual(['Another machine runs as this node.', null])
})
