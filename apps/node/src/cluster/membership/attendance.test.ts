import { expect, test } from 'vitest'
import { Attendance, type AttendanceOptions } from './attendance.ts'

const member = (name: string, learner = false) => ({ id: name, name, peerUrls: [], learner })

function attendance(change: Partial<AttendanceOptions> = {}): Attendance {
  return new Attendance({
    nodeId: 'a',
    members: () => [member('a'), member('b'), member('c'), member('new', true)],
    runs: () => true,
    tells: () => true,
    silentMs: () => 0,
    isLinked: () => true,
    ...change,
  })
}

test('regression: a member whose etcd does not take part is not there, whatever its link says', () => {
  const seen = attendance({ tells: (nodeId) => nodeId !== 'c' })
  expect(seen.voters).toEqual({ voters: 3, healthy: 2 })
  expect(seen.contact('c')).toEqual({ raft: false, link: true })
  expect(attendance({ isLinked: () => false }).contact('b')).toEqual({ raft: true, link: false })
})

test('while nobody can write into the log, a member whose etcd answers is there', () => {
  const silentMs = (nodeId: string) => (nodeId === 'b' ? 300 : 60_000)
  const leaderless = attendance({ tells: () => false, silentMs })
  expect(leaderless.voters).toEqual({ voters: 3, healthy: 2 })
  expect(attendance({ runs: () => false, tells: () => false, silentMs }).voters).toEqual({
    voters: 3,
    healthy: 1,
  })
})

test('regression: a node that still reports counts itself, although its etcd missed a status call', () => {
  const stalled = attendance({ runs: () => false })
  expect(stalled.voters).toEqual({ voters: 3, healthy: 3 })
  expect(stalled.isSpare).toBe(true)
})
