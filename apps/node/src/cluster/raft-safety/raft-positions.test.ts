import { migrate, nodeMigrations } from '@holdfast/db'
import Database from 'better-sqlite3'
import { expect, test } from 'vitest'
import { RaftPositions } from './raft-positions.ts'

const clock = { now: () => 5 }
const report = (nodeId: string, memberId: string, raftIndex: number) => ({
  nodeId,
  memberId,
  raftIndex,
  index: raftIndex * 2,
  heardAt: 7,
})

test('the furthest place of each member is remembered over restarts, and that of a new id begins again', () => {
  const db = new Database(':memory:')
  migrate(db, nodeMigrations)
  const positions = new RaftPositions(db, clock)
  positions.hear(report('n_1', '11', 40))
  positions.hear(report('n_1', '11', 39))
  positions.hear(report('n_2', '', 50))
  positions.hear(report('n_3', '13', 0))
  positions.keep()
  expect(db.pragma('synchronous', { simple: true })).toBe(2)
  const again = new RaftPositions(db, clock)
  expect(again.of('n_1')).toEqual({ memberId: '11', index: 40, entry: 80, at: 7 })
  expect([again.of('n_2'), again.of('n_3')]).toEqual([null, null])
  again.hear(report('n_1', '12', 3))
  expect(again.of('n_1')).toMatchObject({ memberId: '12', index: 3 })
})

test('a loss lasts until the node has a new id, and then it needs a state', () => {
  const db = new Database(':memory:')
  migrate(db, nodeMigrations)
  new RaftPositions(db, clock).lost('its Raft log is gone')
  expect(new RaftPositions(db, clock).loss).toBe('its Raft log is gone')
  new RaftPositions(db, clock).begin('n_1', '21')
  const begun = new RaftPositions(db, clock)
  expect([begun.loss, begun.stateless, begun.of('n_1')]).toEqual([
    null,
    true,
    { memberId: '21', index: 0, entry: 0, at: 0 },
  ])
  begun.hasState()
  expect(new RaftPositions(db, clock).stateless).toBe(false)
})
