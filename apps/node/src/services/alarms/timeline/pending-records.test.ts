import { expect, test } from 'vitest'
import { spanOf, type TimelineRecord } from '../../../state/alarms/timeline-spans.ts'
import { validRecords } from './observations.ts'
import { PendingRecords, pendingLimits } from './pending-records.ts'

const repeat = (alarm: string, at: number): TimelineRecord => ({
  ...{ alarm, event: 'sent', spans: [spanOf(at, [2])] },
  detail: { node: 'pier', device: 'pager', reason: 'repeat' },
})

function node() {
  const time = { now: 0 }
  const disk = new Map<string, string>()
  const values = {
    read: (key) => (disk.has(key) ? { value: JSON.parse(disk.get(key)), writtenAt: 0 } : null),
    note: (key, value) => disk.set(key, JSON.stringify(value)),
    forget: (key) => disk.delete(key),
  }
  const start = () => {
    const pending = new PendingRecords({ monotonic: () => time.now }, values)
    pending.load()
    return pending
  }
  return { time, disk, start }
}

test('an unanswered batch is repeated unchanged after a restart, and later repeats gather behind it', () => {
  const { disk, start } = node()
  const before = start()
  before.add([repeat('a', 1)])
  before.nextBatch()
  for (let at = 2; at <= 100; at++) before.add([repeat('a', at)])
  before.save()
  const after = start()
  expect(after.nextBatch()).toEqual([repeat('a', 1)])
  after.settle([])
  expect(after.nextBatch()).toMatchObject([{ spans: [[2, 100, 99, [2]]] }])
  after.settle([])
  after.save()
  expect(disk.size).toBe(0)
})

test('the rings of a spooled alarm wait for its message, and hold up no others', () => {
  const pending = node().start()
  pending.add([repeat('spooled', 1)])
  pending.nextBatch()
  pending.settle(['spooled'])
  pending.add([repeat('stored', 2)])
  expect(pending.nextBatch()).toEqual([repeat('stored', 2)])
  pending.settle([])
  pending.rename('spooled', 'message')
  expect(pending.nextBatch()).toEqual([repeat('message', 1)])
})

test('the records of an alarm that never arrives are given up', () => {
  const { time, start } = node()
  const pending = start()
  pending.add([repeat('rejected', 1)])
  let attempts = 0
  for (; pending.nextBatch().length > 0; time.now += pendingLimits.backoff.maxMs) {
    attempts += 1
    pending.settle(['rejected'])
  }
  expect([attempts, pending.isEmpty]).toEqual([pendingLimits.attempts + 1, true])
})

test('a node cannot submit an answer', () => {
  const answer = { ...repeat('a', 1), event: 'acknowledged' }
  expect(validRecords([answer, null, repeat('a', 1)])).toEqual([repeat('a', 1)])
})
