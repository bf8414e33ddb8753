/** `cluster recover` on survivors that etcd's `--force-new-cluster` alone does not recover correctly. */
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { openDatabase } from '@holdfast/db'
import { afterAll, expect, test } from 'vitest'
import { etcdWithFlags } from '../../src/log/etcd/member-fixture.ts'
import { newPorts, portFlags, startCluster, type TestNodes } from '../cluster-harness.ts'
import { eventually, startNode, type TestNode, testPassword } from '../harness.ts'
import { holdfast } from '../node-process.ts'

const timeout = 300_000
const folder = mkdtempSync(join(tmpdir(), 'holdfast-recovery-'))
afterAll(() => rmSync(folder, { recursive: true }))

/** Adds a learner to the cluster without starting it, and returns its data folder. */
async function addLearner(cluster: TestNodes, via = cluster.first): Promise<string> {
  const { code } = await cluster.api(via).cluster.invite.mutate({})
  const work = mkdtempSync(join(folder, 'learner-'))
  const [codeFile, dataDir] = [join(work, 'code'), join(work, 'data')]
  writeFileSync(codeFile, code, { mode: 0o600 })
  const { https, peer, raft } = await newPorts()
  const flags = ['--code-file', codeFile, '--data', dataDir, '--node', 'learner', '--address', '127.0.0.1']
  const env = { HOLDFAST_PORT: `${https}`, HOLDFAST_PEER_PORT: `${peer}`, HOLDFAST_RAFT_PORT: `${raft}` }
  expect(await holdfast(['cluster', 'join', ...flags], { env })).toMatchObject({ code: 0 })
  return dataDir
}

/** Recovers the cluster on a node, and waits until it writes alone. */
async function recover(cluster: TestNodes, survivor: TestNode): Promise<void> {
  const api = cluster.api(survivor)
  await cluster.allSay('the quorum is lost', (view) => !view.writable, [survivor])
  await api.auth.prove.mutate({ kind: 'password', password: testPassword })
  const { index } = await api.cluster.recoveryPlan.query()
  await api.cluster.recover.mutate({ confirm: 'Testbed', index })
  await cluster.settled([survivor])
}

test('regression: a recovery after a power cut keeps every acknowledged message, and no former member', {
  timeout,
}, async () => {
  const etcd = etcdWithFlags(folder, '--snapshot-count=20')
  // With 2 voters, every acknowledged message is in the survivor's Raft log.
  await using cluster = await startCluster(2, () => ({ env: { HOLDFAST_ETCD_PATH: etcd } }))
  const [lost, survivor] = cluster.nodes as [TestNode, TestNode]
  const { owner } = lost
  const channel = await lost.newChannel([owner])
  // The writes below put this learner into a Raft snapshot. The leader does not compact the log while it is absent.
  await addLearner(cluster)
  const database = join(survivor.dataDir, 'cluster.db')
  const reader = openDatabase(database, { role: 'reader' })
  const flushed = reader.serialize()
  reader.close()

  const sender = survivor.sdk(owner)
  const acknowledged: string[] = []
  const { promise: enough, resolve } = Promise.withResolvers<void>()
  const write = async (writer: string) => {
    for (let n = 1; ; n += 1) {
      await sender.send(channel, `${writer}${n}`)
      if (acknowledged.push(`${writer}${n}`) === 90) resolve()
    }
  }
  const etcdPids = cluster.nodes.map(({ dataDir }) => readFileSync(join(dataDir, 'etcd/etcd.pid'), 'utf8'))
  const writers = Promise.allSettled(['a', 'b', 'c'].map(write))
  await enough
  for (const pid of etcdPids) process.kill(Number(pid), 'SIGKILL')
  await Promise.all(cluster.nodes.map((node) => node.kill('SIGKILL')))
  sender.close()
  await writers
  // SIGKILL already takes etcd's last commit index and backend transaction. A power cut also takes SQLite's last commits.
  for (const suffix of ['-wal', '-shm']) rmSync(database + suffix, { force: true })
  writeFileSync(database, flushed)

  await survivor.startAgain()
  await recover(cluster, survivor)
  const client = survivor.sdk(owner, { since: { [channel]: 0 }, follow: ({ id }) => id === channel })
  await client.send(channel, 'after the recovery')
  const bodies: string[] = []
  for await (const { body } of client.entries()) {
    if (body === 'after the recovery') break
    bodies.push(body)
  }
  expect(acknowledged.filter((body) => !bodies.includes(body))).toEqual([])
  expect(new Set(bodies).size).toBe(bodies.length)
  // etcd keeps a learner that is in a snapshot, so the node has to remove it.
  await eventually('the former learner is removed', async () =>
    survivor.log.includes('removed a former member'),
  )
  // etcd allows 1 learner, and adds it only while every voter is available.
  await addLearner(cluster, survivor)
})

test('regression: a learner can be the survivor', { timeout }, async () => {
  await using cluster = await startCluster(1)
  const dataDir = await addLearner(cluster)
  // The leader cannot reach these ports, so it never promotes the node.
  const ports = await newPorts()
  await using learner = await startNode({ setUp: false, dataDir, port: ports.https, flags: portFlags(ports) })
  await cluster.allSay('the learner has the state', (view) => view.members.length === 2, [learner])
  await cluster.first.kill('SIGKILL')
  await recover(cluster, learner)
  await cluster.api(learner).channels.create.mutate({ name: 'after', kind: 'group', members: [] })
})
