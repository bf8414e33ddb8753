import { expect, test, vi } from 'vitest'
import { EtcdError } from '../log/etcd/errors.ts'
import { startJobs } from '../platform/jobs/jobs-fixture.ts'
import { createLogger } from '../platform/logger.ts'
import { LeaderTasks } from './leader-tasks.ts'

/** The leader of a cluster with a learner, which by default is unreachable. */
function startLeader(hasState = () => Promise.reject<boolean>(new Error('no connection'))) {
  const client = {
    members: vi.fn(async () => [{ id: '2', name: 'n_2', learner: true, peerUrls: [] }]),
    promote: vi.fn(),
    compact: vi.fn(async () => {}),
    defragment: vi.fn(async () => {}),
    disarmNoSpace: async () => log.status.errors.pop(),
  }
  const log = {
    leads: true,
    reason: null as string | null,
    status: { errors: [] as string[] },
    durableRevision: 9,
    reports: { of: () => ({ durableRevision: 7, heardAt: 0 }), alive: () => false, now: () => 0 },
  }
  const tasks = new LeaderTasks({
    log: Object.assign(log, { client }) as never,
    directory: { nodes: new Map([['n_2', { id: 'n_2' }]]) } as never,
    logger: createLogger({ level: 'silent' }),
    hasState,
  })
  const { clock, alerts } = startJobs(tasks)
  const laterAlerts = async () => {
    await clock.advance(120_000)
    return alerts.list().map(({ code }) => code)
  }
  return { client, log, laterAlerts }
}

test('regression: an unreachable learner neither stops compaction nor raises an alert', async () => {
  const { client, laterAlerts } = startLeader()
  expect(await laterAlerts()).toEqual([])
  expect(client.compact.mock.calls).toEqual([[7]])
})

test('a learner that is catching up raises no alert', async () => {
  const { client, laterAlerts } = startLeader(async () => true)
  client.promote.mockRejectedValue(
    new EtcdError(9, 'etcdserver: can only promote a learner member which is in sync with leader'),
  )
  expect(await laterAlerts()).toEqual([])
  expect(client.promote).toHaveBeenCalled()
})

test('failing etcd calls raise job alerts only while the member has a quorum', async () => {
  const { client, log, laterAlerts } = startLeader()
  client.members.mockRejectedValue(new Error('timed out'))
  client.compact.mockRejectedValue(new Error('timed out'))
  log.reason = 'The cluster has no leader.'
  expect(await laterAlerts()).toEqual([])
  log.reason = null
  expect(await laterAlerts()).toEqual(['job-failing:raft-membership', 'job-failing:raft-compaction'])
})

test('a failing recovery from the space quota raises an alert until it succeeds', async () => {
  const { client, log, laterAlerts } = startLeader()
  log.status.errors.push('alarm:NOSPACE')
  client.defragment.mockRejectedValue(new Error('I/O error'))
  expect(await laterAlerts()).toEqual(['job-failing:raft-space-recovery'])
  client.defragment.mockResolvedValue()
  expect(await laterAlerts()).toEqual([])
})
