/** The tests that wait for an interval run concurrently. */
import { execFile } from 'node:child_process'
import { createSocket } from 'node:dgram'
import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { promisify } from 'node:util'
import { createNodeFetch } from '@holdfast/api/client/node'
import { heartbeatUrl } from '@holdfast/api/contract/heartbeats'
import { connect } from '@holdfast/api/sdk/node'
import { expect, onTestFinished, test } from 'vitest'
import { startCluster } from '../cluster-harness.ts'
import { startEdge } from '../edge-harness.ts'
import { freePorts } from '../free-ports.ts'
import { eventually, type Person, startNode, type TestNode } from '../harness.ts'
import { Daemon } from '../node-process.ts'
import { repoRoot } from '../source-files.ts'
import { caFile, tempFolder, terminal } from '../terminal.ts'

const run = promisify(execFile)

const create = async ({ owner }: TestNode, name: string, channels: string[], expectEveryMs = 10_000) =>
  (await owner.api.tokens.create.mutate({ name, channels, can: ['post'], expectEveryMs })).token

async function beat({ url, ca }: TestNode, token: string): Promise<number> {
  using fetch = createNodeFetch({ ca })
  return (await fetch(heartbeatUrl(url, token), { method: 'GET', headers: {} })).status
}

function keepBeating(node: TestNode, token: string): Disposable {
  return setInterval(() => void beat(node, token).catch(() => {}), 1000)
}

const untilView = (node: TestNode, { token }: Person, name: string, state: string) =>
  eventually(`${name} is ${state}`, async () =>
    (await node.api(token).tokens.list.query()).find(
      (each) => each.name === name && each.heartbeat?.state === state,
    ),
  )

/** Waits for a number of heartbeat messages, and returns all of them, such as `missing pump`. */
const events = (node: TestNode, { token }: Person, channel: string, count: number) =>
  eventually(`${count} heartbeat messages are stored`, async () => {
    const { entries } = await node.api(token).messages.page.query({ channel, limit: 200 })
    const found = entries.flatMap(
      ({ body }) => /^Heartbeat (\w+): (\S+)/.exec(body)?.slice(1).join(' ') ?? [],
    )
    return found.length >= count && found
  })

test('the command sets heartbeats, and every kind of sender beats', async () => {
  const [port = 0] = await freePorts(1)
  await using node = await startNode({
    flags: ['--syslog-port', String(port)],
    env: { HOLDFAST_SERVICES: 'log,auth,identity,channels,files,presence,audit,devices' },
  })
  const worker = new Daemon(node.dataDir, ['--port', '0'], { env: { HOLDFAST_SERVICES: 'messaging' } })
  await using _ = { [Symbol.asyncDispose]: async () => void (await worker.end('SIGKILL')) }
  await worker.started()
  const { owner } = node
  const channel = await node.newChannel([])
  const cli = await terminal(node, owner.name)
  const flags = ['--channels', channel, '--can', 'device', '--from', '127.0.0.1', '--require-ack', '1m']
  const { out, err } = await cli.result('token', 'create', 'ups', ...flags, '--expect-every', '10m')
  expect(err).toContain(`/api/v1/heartbeat/${out.trim()}`)
  await untilView(node, owner, 'ups', 'waiting')
  await using socket = createSocket('udp4')
  socket.send('<15>filtered debug message', port, '127.0.0.1')
  await untilView(node, owner, 'ups', 'healthy')
  expect(await cli('token', 'list')).toContain('healthy, every 10m')

  const folder = tempFolder()
  const input = { name: 'gateway', channels: null, isNumbered: true }
  const { code } = await node.owner.api.grants.create.mutate({ call: { action: 'edges.invite', input } })
  writeFileSync(join(folder, 'code'), code, { mode: 0o600 })
  await using gateway = await startNode({
    setUp: false,
    env: { HOLDFAST_GATEWAY_CODE_FILE: join(folder, 'code') },
  })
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

test.concurrent('during an outage, each side monitors only its own senders', async () => {
  await using core = await startNode()
  const { name } = await core.newPerson()
  const member = await core.signIn(name)
  const [pier, office] = [await core.newChannel([member]), await core.newChannel([member])]
  await using edge = await startEdge(core, { channels: [pier] })
  const ann = await edge.node.signIn(name)
  using _atCore = keepBeating(core, await create(core, 'boiler', [pier]))
  using _atSite = keepBeating(edge.node, await create(core, 'crane', [pier]))
  const token = await create(core, 'pump', [pier, office])
  {
    using _ = keepBeating(edge.node, token)
    for (const each of ['crane', 'pump'])
      expect((await untilView(core, core.owner, each, 'healthy')).heartbeat?.site).toBe('pier')
    edge.line.cut()
  }
  const open = () => edge.node.api(ann.token).alarms.list.query({})
  await eventually('the site rings', async () => JSON.stringify(await open()).includes('missing: pump'))
  await untilView(core, core.owner, 'pump', 'unknown')
  expect(await events(core, member, pier, 0)).toEqual([])
  // The restart discards the token that the program presented.
  await edge.node.restart()
  edge.line.repair()
  for (const channel of [pier, office])
    expect(await events(core, member, channel, 1)).toEqual(['missing pump'])
  using _returned = keepBeating(edge.node, token)
  for (const channel of [pier, office])
    expect(await events(core, member, channel, 2)).toEqual(['missing pump', 'restored pump'])
  expect(JSON.stringify(await member.api.alarms.list.query({}))).not.toContain('Heartbeat')
})

test.concurrent('nobody can end the alarm of a dead sender, and removing its heartbeat is no all-clear', async () => {
  await using node = await startNode()
  const { api } = node.owner
  const channel = await node.newChannel([])
  const client = await node.connect(node.owner)
  await create(node, 'pump', [channel])
  const { alarm } = await client.next('alarm')
  for (const t of ['cancelAlarm', 'clearAlarm']) {
    client.send({ t, id: t, channel, seq: alarm.seq })
    expect((await client.next('error', ({ id }) => id === t)).message).toContain('sends again')
  }
  await api.tokens.setHeartbeat.mutate({ program: alarm.from, expectEveryMs: null })
  expect(
    (await client.next('entry', ({ body }) => body.includes('no longer monitored'))).data,
  ).toBeUndefined()
  expect((await api.alarms.list.query({ state: 'all' })).alarms).toMatchObject([
    { closed: { reason: 'cancelled' } },
  ])
})

test.concurrent('after a failover, only the silent program alarms, once', async () => {
  await using cluster = await startCluster(3)
  const [leader, second, third] = cluster.nodes as [TestNode, TestNode, TestNode]
  const { owner } = leader
  const channel = await leader.newChannel([])
  using _second = keepBeating(second, await create(leader, 'boiler', [channel]))
  using _third = keepBeating(third, await create(leader, 'crane', [channel]))
  const token = await create(leader, 'pump', [channel])
  await beat(leader, token)
  await untilView(second, owner, 'pump', 'healthy')
  await leader.kill('SIGKILL')
  expect(await events(second, owner, channel, 1)).toEqual(['missing pump'])
  using _returned = keepBeating(third, token)
  expect(await events(second, owner, channel, 2)).toEqual(['missing pump', 'restored pump'])
})
