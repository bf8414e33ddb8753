/** Features of a node whose messaging runs in a worker process, with a gateway. */
import { execFile } from 'node:child_process'
import { createSocket } from 'node:dgram'
import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { promisify } from 'node:util'
import { heartbeatUrl } from '@holdfast/api/contract/heartbeats'
import { connect } from '@holdfast/api/sdk/node'
import { beforeAll, expect, onTestFinished, test } from 'vitest'
import { services } from '../../src/config/config.ts'
import {
  escalatingChannel,
  messageCounts,
  nextAlarm,
  nextRing,
  ringsOf,
} from '../../src/services/alarms/runtime/runtime-fixture.ts'
import { startEdge } from '../edge-harness.ts'
import { breakDiskSpaceJob } from '../failing-job.ts'
import { freePort } from '../free-ports.ts'
import { eventually, ownerName, startNode, type TestNode } from '../harness.ts'
import { Daemon } from '../node-process.ts'
import { Phone } from '../pager-client.ts'
import { sharedNode } from '../shared-facility.ts'
import { repoRoot } from '../source-files.ts'
import { caFile, terminal } from '../terminal.ts'
import { beat, create, events, untilView } from './heartbeat-steps.ts'

const run = promisify(execFile)
const syslogPort = await freePort()
const shared = sharedNode({
  flags: ['--syslog-port', String(syslogPort)],
  env: { HOLDFAST_SERVICES: services.filter((name) => name !== 'messaging').join() },
})
let gateway: TestNode

beforeAll(async () => {
  const { dataDir, owner } = shared.node
  const worker = new Daemon(dataDir, ['--port', '0'], { env: { HOLDFAST_SERVICES: 'messaging' } })
  await worker.started()
  const input = { name: 'gateway', channels: null, isNumbered: true }
  const { code } = await owner.api.grants.create.mutate({ call: { action: 'edges.invite', input } })
  const codeFile = join(dataDir, 'gateway-code')
  writeFileSync(codeFile, code, { mode: 0o600 })
  gateway = await startNode({ setUp: false, env: { HOLDFAST_GATEWAY_CODE_FILE: codeFile } })
  return async () => {
    await gateway[Symbol.asyncDispose]()
    await worker.end('SIGKILL')
  }
})

test('a worker process rings its connections, and the log process escalates', async () => {
  const { node } = shared
  const { anna, chief, channel, targets } = await escalatingChannel(node)
  const client = await node.connect(anna)
  await node.owner.api.messages.post.mutate({
    channel,
    text: 'Flooding',
    ack: { withinMs: 1000, from: 'any' },
  })
  const { seq } = await nextAlarm(client, ({ step }) => step === 2)
  await nextRing(client)
  expect(await messageCounts(node, chief, targets)).toEqual([1, 1])
  await expect
    .poll(() => ringsOf(anna.api, { channel, seq }))
    .toContainEqual({ person: anna.id, device: 'browser', node: expect.any(String) })
})

test('a pager works through a relay and at a gateway', async () => {
  const { node } = shared
  await using relay = await startEdge(node, { isRelay: true })
  const person = await node.newPerson()
  const channel = await node.newChannel([person])
  const pager = await person.api.pagers.add.mutate({ name: 'Phone' })
  await node.owner.api.devices.approve.mutate({ id: pager.id })
  const atGateway = new Phone(gateway, pager)
  const other = await eventually('the gateway is ready', () => atGateway.stream().catch(() => null))
  const phone = new Phone(relay.node, pager)
  const live = await phone.stream()
  await node.owner.api.messages.post.mutate({
    channel,
    text: 'Fire',
    ack: { withinMs: 600_000, from: 'all' },
  })
  const fire = await live.until('Fire')
  expect(fire.actions?.[0]?.url).toBe(`${relay.node.url}/${pager.topic}/ack`)
  expect(await other.until('Fire')).toMatchObject({ id: fire.id })
  expect(await atGateway.poll('latest')).toMatchObject([{ id: fire.id }])
  expect(await atGateway.press(fire)).toMatchObject({ status: 200, duplicate: false })
  expect(await phone.press(fire)).toMatchObject({ status: 200, duplicate: true })
  await live.until(({ event, sequence_id }) => event === 'message_clear' && sequence_id === fire.sequence_id)
  const [{ seq }] = (await person.api.alarms.list.query({ channel, state: 'all' })).alarms
  const nodes = async () =>
    new Set((await ringsOf(person.api, { channel, seq })).map(({ node }) => node)).size
  await expect.poll(nodes).toBe(2)
})

test('the command sets heartbeats, and every kind of sender beats', async () => {
  const { node } = shared
  const { owner } = node
  const channel = await node.newChannel([])
  const cli = await terminal(node, owner.name)
  const flags = ['--channels', channel, '--can', 'device', '--from', '127.0.0.1', '--require-ack', '1m']
  const { out, err } = await cli.result('token', 'create', 'ups', ...flags, '--expect-every', '10m')
  expect(err).toContain(`/api/v1/heartbeat/${out.trim()}`)
  await untilView(node, owner, 'ups', 'waiting')
  await using socket = createSocket('udp4')
  socket.send('<15>filtered debug message', syslogPort, '127.0.0.1')
  await untilView(node, owner, 'ups', 'healthy')
  expect(await cli('token', 'list')).toContain('healthy, every 10m')

  const sdk = async (url: string, token: string) => {
    const client = await connect({ url, token, ca: node.ca })
    onTestFinished(() => client.close())
    return client
  }
  const python = 'import sys, holdfast; holdfast.Client(*sys.argv[1:]).beat(timeout=20)'
  const senders: Record<string, (token: string) => Promise<unknown>> = {
    curl: (token) =>
      run('curl', ['-fsS', '--noproxy', '*', '--cacert', caFile(node), heartbeatUrl(node.url, token)]),
    sdk: async (token) => (await sdk(node.url, token)).beat(),
    worker: async (token) => (await sdk(node.url, token)).send(channel, 'Running'),
    frame: async (token) => (await sdk(gateway.url, token)).send(channel, 'Running'),
    gateway: (token) => beat(gateway, token),
    python: (token) =>
      run('/usr/bin/python3', ['-Bc', python, node.url, token, caFile(node)], {
        cwd: join(repoRoot, 'packages/api/src/sdk'),
      }),
  }
  for (const [name, send] of Object.entries(senders)) {
    await send(await create(node, name, [channel], 600_000))
    await untilView(node, owner, name, 'healthy')
  }
  const job = await create(node, 'job', [channel], 600_000)
  await expect.poll(() => beat(gateway, job, '/fail', 'No tape')).toBe(200)
  await untilView(node, owner, 'job', 'failed')
  await beat(gateway, job)
  expect(await events(node, owner, channel, 2)).toEqual(['failed job', 'restored job'])
  expect([await beat(node, 'wrong'), await beat(node, owner.token)]).toEqual([401, 403])
  await expect(
    owner.api.tokens.create.mutate({
      name: 'display',
      channels: [channel],
      can: ['read'],
      expectEveryMs: 10_000,
    }),
  ).rejects.toThrow('cannot have a heartbeat')
  await cli('token', 'heartbeat', 'ups', '--remove')
  expect(await cli.json('token', 'list')).toContainEqual(
    expect.not.objectContaining({ heartbeat: expect.anything() }),
  )
})

test('the command and the metrics show the failing jobs of the main process and a worker process', async () => {
  const { node } = shared
  const holdfast = await terminal(node, ownerName)
  const failing = async () =>
    (await node.owner.api.nodeJobs.list.query({})).filter(({ error }) => error !== null)

  // Both processes keep the same disk reserve.
  const repair = breakDiskSpaceJob(node.dataDir)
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

  repair()
  await eventually('both jobs recover', async () => (await failing()).length === 0)
  expect(await node.metrics(node.owner)).toMatch(
    /^holdfast_job_last_success_timestamp_seconds\{name="disk-space"\} \d{10}/m,
  )
  const anna = await node.newPerson()
  await expect(anna.api.nodeJobs.list.query({})).rejects.toMatchObject({ code: 'forbidden' })
})
