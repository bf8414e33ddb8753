import { mkdirSync, rmSync } from 'node:fs'
import { join } from 'node:path'
import { expect, test } from 'vitest'
import { services } from '../../src/config/config.ts'
import { startCluster } from '../cluster-harness.ts'
import { startEdge } from '../edge-harness.ts'
import { eventually, ownerName, startNode, type TestNode } from '../harness.ts'
import { Daemon } from '../node-process.ts'
import { terminal } from '../terminal.ts'

const names = (jobs: { name: string }[]) => jobs.map(({ name }) => name)

test('the command and the metrics show the failing jobs of the main process and a worker process', async () => {
  const env = { HOLDFAST_SERVICES: services.filter((name) => name !== 'messaging').join() }
  await using node = await startNode({ env })
  const worker = new Daemon(node.dataDir, ['--port', '0'], { env: { HOLDFAST_SERVICES: 'messaging' } })
  await using _ = { [Symbol.asyncDispose]: async () => void (await worker.end('SIGKILL')) }
  await worker.started()
  const holdfast = await terminal(node, ownerName)
  const failing = async () =>
    (await node.owner.api.nodeJobs.list.query({})).filter(({ error }) => error !== null)

  // Both processes keep the disk reserve in this file.
  const ballast = join(node.dataDir, 'ballast')
  rmSync(ballast)
  mkdirSync(ballast)
  await eventually('both jobs fail', async () => (await failing()).length === 2)
  const jobs = await holdfast.json('node', 'jobs')
  expect(jobs.slice(0, 3)).toMatchObject([
    { name: 'disk-space', worker: null, error: expect.stringContaining('EISDIR') },
    { name: 'disk-space', worker: 'messaging' },
    { error: null },
  ])
  expect(await holdfast('node', 'jobs')).toMatch(/^disk-space \(messaging\) +failing .*EISDIR/m)
  const metrics = await node.metrics(node.owner)
  expect(metrics).toContain('holdfast_job_failing{name="disk-space"} 1\n')
  expect(metrics).toContain('holdfast_job_failing{name="disk-space",worker="messaging"} 1\n')

  rmSync(ballast, { recursive: true })
  await eventually('both jobs recover', async () => (await failing()).length === 0)
  expect(await node.metrics(node.owner)).toMatch(
    /^holdfast_job_last_success_timestamp_seconds\{name="disk-space"\} \d{10}/m,
  )
  const anna = await node.newPerson({ name: 'anna' })
  await expect(anna.api.nodeJobs.list.query({})).rejects.toMatchObject({ code: 'forbidden' })
})

test('members and edge nodes list their jobs, also without a link or a quorum', async () => {
  await using cluster = await startCluster(2)
  const [first, second] = cluster.nodes as [TestNode, TestNode]
  await using edge = await startEdge(first)
  const api = cluster.api(first)
  const { nodeName } = await cluster.api(second).overview.status.query()
  const members = [await api.nodeJobs.list.query({}), await api.nodeJobs.list.query({ node: nodeName })]
  const compactions = members.flat().filter(({ name }) => name === 'raft-compaction')
  expect(compactions.map(({ isStandby }) => isStandby).sort()).toEqual([false, true])

  const pier = await eventually('pier answers', () =>
    api.nodeJobs.list.query({ node: 'pier' }).catch(() => null),
  )
  expect(names(pier)).toContain('outbox-replay')
  // Prometheus rejects duplicate series.
  for (const jobs of [...members, pier]) expect([...new Set(names(jobs))]).toEqual(names(jobs))
  const { api: atEdge } = await edge.node.signIn(ownerName)
  expect(names(await atEdge.nodeJobs.list.query({}))).toContain('outbox-replay')

  await second.kill('SIGKILL')
  await eventually('the quorum is lost', async () =>
    (await api.overview.status.query()).alerts.some(({ code }) => code === 'quorum'),
  )
  expect(names(await api.nodeJobs.list.query({}))).toContain('raft-membership')

  await first.kill('SIGKILL')
  const alone = await eventually('pier answers alone', () => atEdge.nodeJobs.list.query({}).catch(() => null))
  expect(names(alone)).toContain('outbox-replay')
})
