import { inEnglish } from '@holdfast/api/contract/node-text'
import { migrate, nodeMigrations } from '@holdfast/db'
import Database from 'better-sqlite3'
import { afterEach, expect, test, vi } from 'vitest'
import { copyHold } from '../../data/holds.ts'
import { RaftCheck, type RaftCheckOptions } from './raft-check.ts'
import { RaftPositions } from './raft-positions.ts'

afterEach(() => vi.useRealTimers())

test('regression: what another member proved still counts when it does not answer any more', async () => {
  vi.useFakeTimers({ toFake: ['setTimeout', 'clearTimeout'] })
  const db = new Database(':memory:')
  migrate(db, nodeMigrations)
  const clock = { now: () => 5, monotonic: () => asked * 60_000 }
  const positions = new RaftPositions(db, clock)
  const takePart = vi.fn()
  const witness = { nodeId: 'n_2', name: 'b', address: 'b', peerPort: 1, peerKey: null }
  let asked = 0
  const call = async () => {
    asked += 1
    if (asked > 1) throw new Error('it did not answer in time')
    return { leader: null, heard: { memberId: '7', index: 40 }, runs: false, entries: [], log: null }
  }
  const neighbours = {
    nodeId: 'n_1',
    etcdFolder: '/nowhere',
    log: { takePart, wait: () => {}, raftIndex: 0 },
    positions,
    peers: () => [witness],
    call,
    decided: false,
    tookPart: () => false,
    clock,
    logger: { debug: () => {}, warn: () => {}, error: () => {} },
    holds: { has: (code: string) => code !== copyHold, set: () => {}, release: () => {} },
  }
  const check = new RaftCheck(neighbours as unknown as RaftCheckOptions)
  check.start()
  while (asked < 4) {
    await vi.advanceTimersByTimeAsync(1000)
    await new Promise(setImmediate)
  }
  check.stop()
  expect(takePart).not.toHaveBeenCalled()
  expect(check.loss).toBe('its Raft log is gone, but b saw that it had one')
  expect(inEnglish(new RaftPositions(db, clock).loss ?? '')).toBe(check.loss)
})

test('regression: a new member whose list of members is out of date asks for its place again', async () => {
  const db = new Database(':memory:')
  migrate(db, nodeMigrations)
  const clock = { now: () => 5, monotonic: () => 0 }
  const positions = new RaftPositions(db, clock)
  positions.begin('n_1', '8')
  const { promise: started, resolve: takePart } = Promise.withResolvers<void>()
  const restart = vi.fn()
  const neighbours = {
    nodeId: 'n_1',
    etcdFolder: '/nowhere',
    log: { takePart },
    positions,
    peers: () => [],
    decided: false,
    tookPart: () => false,
    clock,
    holds: { has: () => false, release: () => {} },
    restart,
  }
  const check = new RaftCheck(neighbours as unknown as RaftCheckOptions)
  check.start()
  await started
  check.ended(
    'etcd exited (code 1): discovery failed: error validating peerURLs {…}: member count is unequal',
  )
  expect(restart).toHaveBeenCalledOnce()
  expect(inEnglish(positions.loss ?? '')).toBe('the cluster membership has changed since it was added')
})
