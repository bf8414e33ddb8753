import { expect, test } from 'vitest'
import { TestCluster, until } from '../log/etcd/etcd-fixture.ts'
import { startJobs } from '../platform/jobs/jobs-fixture.ts'
import { createLogger } from '../platform/logger.ts'
import { LeaderTasks } from './leader-tasks.ts'

test('regression: the last node removes a former member whose etcd leads, and keeps its quorum', async () => {
  await using cluster = await TestCluster.start(2)
  await cluster.populate()
  await until('one node leads', () => cluster.nodes.filter(({ log }) => log.leads).length === 1)
  const [last, former] = cluster.nodes.toSorted((a, b) => Number(a.log.leads) - Number(b.log.leads))
  const { log, place } = last
  const row = { id: place.nodeId, memberId: null, address: null, raftPort: null }
  const tasks = new LeaderTasks({
    log,
    directory: { nodes: new Map([[row.id, row]]) } as never,
    logger: createLogger({ level: 'silent' }),
    hasState: async () => true,
  })
  const { clock, stop } = startJobs(tasks, { leads: () => false })
  await until('etcd has one member', async () => {
    await clock.advance(1000)
    return tasks.members.length === 1
  })
  await stop()
  await former.log.retire('This node was removed.', 0)
  await until('the last node leads', () => log.leads && log.writable)
  await last.send('alone')
  expect(last.messages()).toEqual(['alone'])
})
