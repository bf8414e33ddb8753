/** Nobody has saved a delivery rule. Each test waits for the default delay. */
import { mkdtempSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { expect, test } from 'vitest'
import { perform } from '../../src/services/alarms/runtime/runtime-fixture.ts'
import { startCluster } from '../cluster-harness.ts'
import { cutLink, startEdge } from '../edge-harness.ts'
import { eventually, type Person, startNode, type TestNode } from '../harness.ts'
import { Phone } from '../pager-client.ts'
import { settled } from '../settled.ts'
import { Volume } from '../volume.ts'

const alarmAbout = async ({ api }: Pick<Person, 'api'>, words: string) =>
  (await api.alarms.list.query({})).alarms.find(({ text }) => text.includes(words))

test('a first alert rings on a full disk and ends with it, and a warning is only posted', {
  tags: 'full',
}, async () => {
  using volume = new Volume(mkdtempSync(join(tmpdir(), 'holdfast-disk-')), 640)
  await using node = await startNode({ dataDir: volume.dataDir, policy: { deviceApproval: 'auto' } })
  const { owner } = node
  const operator = await node.newPerson({ role: 'operator' })
  const pager = await new Phone(node, await operator.api.pagers.add.mutate({ name: 'Phone' })).stream()
  const client = await node.connect(operator)
  volume.fill(0)
  await node.http().call('/metrics', {})
  const alarm = await eventually('the alarm', () => alarmAbout(operator, 'Alert: disk'))
  await pager.until(({ message = '' }) => message.includes('Alert: disk'))
  perform(client, 'acknowledge', alarm)
  await expect.poll(() => alarmAbout(operator, 'Alert: disk')).toBeUndefined()
  const { channel } = await eventually("the owner's alarm", () => alarmAbout(owner, 'Alert: disk'))
  await eventually('the warning', async () =>
    (await owner.api.messages.page.query({ channel })).entries.some(({ body }) =>
      body.startsWith('Warning: metrics-refused'),
    ),
  )
  expect(await alarmAbout(owner, 'metrics-refused')).toBeUndefined()
  volume.clear()
  await eventually('the all-clear', async () => !(await alarmAbout(owner, 'Alert: disk')))
})

test('an outage rings an operator at the site, and the owner at the core', { tags: 'full' }, async () => {
  await using core = await startNode()
  const operator = await core.newPerson({ role: 'operator' })
  await using edge = await startEdge(core, { channels: [await core.newChannel([operator])] })
  const atSite = await edge.node.signIn(operator.name)
  await edge.node.connect(atSite)
  await eventually('the conversation', async () =>
    (await atSite.api.people.names.query()).some(({ name }) => name === 'holdfast-alerts'),
  )
  await settled(core, edge.node)
  await cutLink(edge)
  const outage = 'Alert: site-disconnected'
  await eventually('the alarm at the site', () => alarmAbout(atSite, outage))
  const { channel } = await eventually('the alarm at the core', () => alarmAbout(operator, outage))
  await eventually("the owner's alarm", () => alarmAbout(core.owner, outage))
  edge.line.repair()
  await eventually('the all-clear', async () => !(await alarmAbout(atSite, outage)))
  const { entries } = await operator.api.messages.page.query({ channel })
  expect(entries.filter(({ body }) => body.startsWith(outage))).toHaveLength(1)
})

test("a cluster opens the conversations in advance, and rings for its leader's death", {
  tags: 'full',
}, async () => {
  await using cluster = await startCluster(3)
  const [leader, survivor] = (await cluster.leaderFirst()) as [TestNode, TestNode]
  const api = cluster.api(survivor)
  await eventually('the conversation', async () =>
    (await api.people.names.query()).some(({ name }) => name === 'holdfast-alerts'),
  )
  await leader.kill('SIGKILL')
  await eventually('the alarm', () => alarmAbout({ api }, 'Alert: node-unreachable').catch(() => undefined))
})
