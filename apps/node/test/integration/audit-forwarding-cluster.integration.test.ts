/** Audit forwarding continues after a failover. */
import { expect, test } from 'vitest'
import { startCluster } from '../cluster-harness.ts'
import { caughtUp, exported, startRsyslog } from '../log-server.ts'

test('only the leader sends, and its successor continues at the position', async () => {
  const rsyslog = await startRsyslog()
  await using cluster = await startCluster(3)
  await cluster.api(cluster.first).auditForwarding.set.mutate({ version: 0, server: rsyslog.server })
  const results = await Promise.all(
    cluster.nodes.map((node) => cluster.api(node).auditForwarding.test.mutate({ server: rsyslog.server })),
  )
  const leaderName = results[0]?.node
  expect(results).toEqual(cluster.nodes.map(() => ({ node: leaderName, problem: null })))
  const leader = cluster.nodes[Number(leaderName?.at(-1)) - 1] ?? expect.unreachable(leaderName)
  const api = cluster.api(cluster.nodes.find((node) => node !== leader) ?? leader)
  await caughtUp(api)
  await leader.kill('SIGKILL')
  await cluster.writesWithout(leader)
  await api.groups.create.mutate({ name: 'after-the-failover' })
  const { position } = await caughtUp(api)
  const [first] = rsyslog.parsed()
  expect(first?.action).toBe('audit.forwarding-set')
  expect(rsyslog.parsed().filter(({ seq }) => seq === first?.seq)).toHaveLength(1)
  const expected = await exported(api, Number(first?.seq), position)
  expect([...new Set(rsyslog.lines())].slice(0, expected.length)).toEqual(expected)
}, 120_000)
