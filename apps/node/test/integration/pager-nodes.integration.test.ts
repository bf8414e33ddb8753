import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { expect, test } from 'vitest'
import { startCluster } from '../cluster-harness.ts'
import { startEdge } from '../edge-harness.ts'
import { eventually, startNode, type TestNode } from '../harness.ts'
import { Daemon } from '../node-process.ts'
import { Phone, visibleAfter } from '../pager-client.ts'
import { tempFolder } from '../terminal.ts'

const ack = { withinMs: 600_000, from: 'all' } as const

async function setUp(node: TestNode) {
  const person = await node.newPerson()
  const channel = await node.newChannel([person])
  const pager = await person.api.pagers.add.mutate({ name: 'Phone' })
  await node.owner.api.devices.approve.mutate({ id: pager.id })
  const alarm = (body: string) => node.owner.api.messages.post.mutate({ channel, text: body, ack })
  return { pager, alarm }
}

test('a cursor and a button from a stopped cluster member work at another one', async () => {
  await using cluster = await startCluster(3)
  const [first, second, third] = cluster.nodes as [TestNode, TestNode, TestNode]
  const { pager, alarm } = await setUp(first)
  const live = await new Phone(second, pager).stream()
  await alarm('Fire')
  const fire = await live.until('Fire')
  await second.stop()
  await eventually('the stream ends', () => live.isClosed)
  await alarm('Flood')
  const phone = new Phone(third, pager)
  const resumed = await phone.stream(fire.id)
  await resumed.until('Flood')
  expect(visibleAfter([...live.events, ...resumed.events]).slice(1)).toMatchObject([
    { message: 'Fire', title: expect.stringMatching(/^Reminder/) },
    { message: 'Flood' },
  ])
  expect(await phone.press(fire)).toMatchObject({ status: 200, duplicate: false })
  expect(await new Phone(first, pager).press(fire)).toMatchObject({ status: 200, duplicate: true })
})

test('a pager works through a relay and at a gateway, with messaging in a worker process', async () => {
  const services = 'log,auth,identity,channels,files,presence,audit,devices'
  await using node = await startNode({ env: { HOLDFAST_SERVICES: services } })
  const messaging = new Daemon(node.dataDir, ['--port', '0'], { env: { HOLDFAST_SERVICES: 'messaging' } })
  await using _ = { [Symbol.asyncDispose]: async () => void (await messaging.end('SIGKILL')) }
  await messaging.started()
  await using relay = await startEdge(node, { isRelay: true })
  const { pager, alarm } = await setUp(node)
  const input = { name: 'gateway', channels: null, isNumbered: true }
  const { code } = await node.owner.api.grants.create.mutate({ call: { action: 'edges.invite', input } })
  const codeFile = join(tempFolder(), 'gateway-code')
  writeFileSync(codeFile, code, { mode: 0o600 })
  await using gateway = await startNode({ setUp: false, env: { HOLDFAST_GATEWAY_CODE_FILE: codeFile } })
  const atGateway = new Phone(gateway, pager)
  const other = await eventually('the gateway is ready', () => atGateway.stream().catch(() => null))
  const phone = new Phone(relay.node, pager)
  const live = await phone.stream()
  await alarm('Fire')
  const fire = await live.until('Fire')
  expect(fire.actions?.[0]?.url).toBe(`${relay.node.url}/${pager.topic}/ack`)
  expect(await other.until('Fire')).toMatchObject({ id: fire.id })
  expect(await atGateway.poll('latest')).toMatchObject([{ id: fire.id }])
  expect(await atGateway.press(fire)).toMatchObject({ status: 200, duplicate: false })
  expect(await phone.press(fire)).toMatchObject({ status: 200, duplicate: true })
  await live.until(({ event, sequence_id }) => event === 'message_clear' && sequence_id === fire.sequence_id)
})
