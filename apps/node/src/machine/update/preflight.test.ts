import { dirname, join } from 'node:path'
import Database from 'better-sqlite3'
import { expect, test } from 'vitest'
import { TestMachine } from '../../state/machine-fixture.ts'
import { otherNodes } from './other-nodes.ts'
import { health, versionGaps } from './preflight.ts'

test.each(['a table is missing', 'This node is copying its state from another node.'])(
  'regression: a sentence ends once, whether its reason is one or not: %s',
  (reason) => {
    const readiness = { ready: false, reason, onTrial: false } as Parameters<typeof health>[0]['readiness']
    expect(health({ readiness }).found).toMatch(/^The node is not serving: .*[^.]\.$/)
  },
)

test('a member that is too old for the bundle stops the update, and a node across a link warns', () => {
  using machine = new TestMachine().setUp().populate()
  const folder = dirname(machine.file)
  new Database(join(folder, 'node.db')).exec("CREATE TABLE identity AS SELECT 'n_1' AS nodeId").close()
  machine.db.exec("UPDATE node SET version = '0.5.0', name = id")
  machine.control('edge.invite', {
    id: 'e_1',
    name: 'pier',
    hash: 'h',
    lifeMs: 1000,
    channels: null,
    days: null,
  })
  machine.db.exec("UPDATE edge SET version = '0.4.0'")
  const gaps = (version: string) =>
    versionGaps(version, otherNodes(folder)).map(({ level, found }) => `${level}: ${found}`)
  const tooOld = (start: string, oldest: string) =>
    expect.stringMatching(`^${start} .* to ${oldest} or later first`)

  expect(gaps('0.5.1')).toEqual([])
  expect(gaps('0.6.0')).toEqual([tooOld('warn: The node pier', '0.5.0')])
  expect(gaps('0.7.0')).toEqual([
    tooOld('stop: The node n_2', '0.6.0'),
    tooOld('warn: The node pier', '0.6.0'),
  ])

  // A single node may skip any number of releases.
  machine.db.exec("DELETE FROM edge; UPDATE node SET version = '' WHERE id <> 'n_1'")
  expect(gaps('0.9.0')).toEqual([])
  machine.db.exec(`INSERT INTO setting (key, value, version, updatedAt) VALUES ('followed', '"0.5.0"', 1, 0)`)
  expect(gaps('0.7.0')).toEqual([tooOld('warn: The core', '0.6.0')])
})
