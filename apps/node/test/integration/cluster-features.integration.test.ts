/** Features on one shared cluster of 3, whose start takes longer than these tests. */
import { mkdtempDisposableSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { uploadExport } from '@holdfast/api/client/upload-export'
import { beforeAll, beforeEach, expect, test } from 'vitest'
import { startCluster, type TestNodes } from '../cluster-harness.ts'
import { ask } from '../file-client.ts'
import { eventually, ownerName, type TestNode } from '../harness.ts'
import { ExportBuilder } from '../import/export-builder.ts'
import { exportFile, importEnded, queryNode } from '../import/import-client.ts'
import { caughtUp, exported, startRsyslog } from '../log-server.ts'
import { terminal } from '../terminal.ts'

let cluster: TestNodes
const crashed: TestNode[] = []

beforeAll(async () => {
  cluster = await startCluster(3)
  return () => cluster[Symbol.asyncDispose]()
})

beforeEach(async () => {
  for (const node of crashed.splice(0)) await node.startAgain()
  await cluster.settled()
})

async function crash(node: TestNode): Promise<void> {
  await node.kill('SIGKILL')
  crashed.push(node)
  await cluster.writesWithout(node)
}

test('one member holds the upload of an import, the others forward calls, and all store the same history', async () => {
  using folder = mkdtempDisposableSync(join(tmpdir(), 'holdfast-import-'))
  const [first, second = first, third = first] = [cluster.first, ...cluster.nodes.slice(1)]
  const builder = new ExportBuilder().team().channel('ops').user(ownerName, ['ops']).user('ola', ['ops'])
  builder.post('ops', 'ola', 'plan', { attachments: [{ path: 'plan.txt' }] }).file('plan.txt', 'the plan')
  for (let number = 0; number < 3000; number++) builder.post('ops', 'ola', `${number} ${'x'.repeat(200)}`)
  const file = await exportFile(await builder.writeZip(join(folder.path, 'export.zip'), { compress: false }))
  const signal = AbortSignal.abort()
  await expect(uploadExport(cluster.api(second), file, { signal })).rejects.toThrow()
  const { id, node } = await uploadExport(cluster.api(third), file)
  expect(node).toBe('node2')
  await cluster.api(first).imports.start.mutate({ id, matchPeople: true })
  const done = await importEnded(cluster.api(third), id)
  expect(done).toMatchObject({ state: 'done', counts: { messages: { added: 3001 }, files: { added: 1 } } })
  expect(await cluster.api(first).imports.list.query()).toEqual([done])
  const history = 'SELECT * FROM message ORDER BY key'
  for (const each of [first, third]) {
    await eventually('replication', async () => queryNode(each, 'SELECT 1 FROM mark').length === 2)
    expect(queryNode(each, history)).toEqual(queryNode(second, history))
  }
  const { entries } = await cluster.api(third).messages.page.query({ channel: 'ops', after: 0, limit: 1 })
  const download = await ask(third, first.owner, `/files/${entries[0]?.files?.[0]?.id}`)
  expect(download?.body.toString()).toBe('the plan')
})

test('only the leader forwards audit events, and its successor continues at the position', async () => {
  const rsyslog = await startRsyslog()
  await cluster.api(cluster.first).auditForwarding.set.mutate({ version: 0, server: rsyslog.server })
  const results = await Promise.all(
    cluster.nodes.map((node) => cluster.api(node).auditForwarding.test.mutate({ server: rsyslog.server })),
  )
  const leaderName = results[0]?.node
  expect(results).toEqual(cluster.nodes.map(() => ({ node: leaderName, problem: null })))
  const leader = cluster.nodes[Number(leaderName?.at(-1)) - 1] ?? expect.unreachable(leaderName)
  const api = cluster.api(cluster.nodes.find((node) => node !== leader) ?? leader)
  await caughtUp(api)
  await crash(leader)
  await api.groups.create.mutate({ name: 'after-the-failover' })
  const { position } = await caughtUp(api)
  const [first] = rsyslog.parsed()
  expect(first?.action).toBe('audit.forwarding-set')
  expect(rsyslog.parsed().filter(({ seq }) => seq === first?.seq)).toHaveLength(1)
  const expected = await exported(api, Number(first?.seq), position)
  expect([...new Set(rsyslog.lines())].slice(0, expected.length)).toEqual(expected)
})

test('mentions, threads, preferences, search and group conversations follow a user to another node after a failure', async () => {
  const [first, second, third] = cluster.nodes as [TestNode, TestNode, TestNode]
  const people = await Promise.all(['anna', 'bo', 'cy'].map((name) => first.newPerson({ name })))
  const channel = await first.newChannel(people)
  await cluster.settled()
  const [anna, bo] = await Promise.all([
    terminal(second, 'anna', '--no-device'),
    terminal(first, 'bo', '--no-device'),
  ])
  await anna('send', channel, '@bo pump 3 is hot')
  await anna('send', '@bo,@cy', 'Shift swap?')
  await cluster.settled()
  await bo('send', channel, 'On my way', '--reply', '1')
  await bo('channel', 'notify', channel, 'mentions')

  await crash(first)
  await anna('send', channel, 'Thanks, @bo', '--reply', '2')
  const boElsewhere = await terminal(third, 'bo', '--no-device')
  const texts = async (...args: string[]) => (await boElsewhere.json(...args)).map(({ text }) => text)
  expect(await texts('mentions')).toEqual(expect.arrayContaining(['@bo pump 3 is hot', 'Thanks, @bo']))
  expect((await boElsewhere.json('thread', channel, '1')).map(({ seq }) => seq)).toEqual([1, 2, 3])
  expect(await boElsewhere('channel', 'notify', channel)).toContain('mentions')
  await eventually('the search index', async () =>
    (await boElsewhere('search', 'swap from:anna')).includes('Shift swap?'),
  )
})
