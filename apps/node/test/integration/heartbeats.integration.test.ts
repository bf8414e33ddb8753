import { expect, test } from 'vitest'
import { startEdge } from '../edge-harness.ts'
import { eventually } from '../harness.ts'
import { sharedNode } from '../shared-facility.ts'
import { beat, create, events, keepBeating, untilView } from './heartbeat-steps.ts'

const shared = sharedNode()

test.concurrent('during an outage, each side monitors only its own senders', async () => {
  const core = shared.node
  const { name } = await core.newPerson()
  const member = await core.signIn(name)
  const [pier, office] = [await core.newChannel([member]), await core.newChannel([member])]
  await using edge = await startEdge(core, { channels: [pier] })
  const ann = await edge.node.signIn(name)
  using _atCore = keepBeating(core, await create(core, 'boiler', [pier]))
  using _atSite = keepBeating(edge.node, await create(core, 'crane', [pier]))
  const token = await create(core, 'pump', [pier, office])
  const job = await create(core, 'job', [pier, office], 600_000)
  await eventually('the site knows the token', async () => (await beat(edge.node, job)) === 200)
  {
    using _ = keepBeating(edge.node, token)
    for (const each of ['crane', 'pump'])
      expect((await untilView(core, core.owner, each, 'healthy')).heartbeat?.site).toBe('pier')
    edge.line.cut()
  }
  const open = () => edge.node.api(ann.token).alarms.list.query({})
  expect(await beat(edge.node, job, '/2', 'No tape')).toBe(200)
  expect(JSON.stringify(await open())).toContain('exit status 2.\\nNo tape')
  await eventually('the site rings', async () => JSON.stringify(await open()).includes('missing: pump'))
  await untilView(core, core.owner, 'pump', 'unknown')
  expect(await events(core, member, pier, 0)).toEqual([])
  // The restart discards the token that the program presented.
  await edge.node.restart()
  edge.line.repair()
  for (const channel of [pier, office])
    expect((await events(core, member, channel, 2)).sort()).toEqual(['failed job', 'missing pump'])
  expect(await beat(edge.node, job, '/0')).toBe(200)
  using _returned = keepBeating(edge.node, token)
  for (const channel of [pier, office])
    expect((await events(core, member, channel, 4)).slice(2).sort()).toEqual([
      'restored job',
      'restored pump',
    ])
  expect(JSON.stringify(await member.api.alarms.list.query({}))).not.toContain('Heartbeat')
})

test.concurrent('a failure rings in the forms of Healthchecks and Uptime Kuma, and only a success clears it', async () => {
  const { node } = shared
  const channel = await node.newChannel([])
  const token = await create(node, 'backup', [channel], 600_000)
  const ringing = async () =>
    (await node.owner.api.alarms.list.query({ channel })).alarms.map(({ text }) => text)
  for (const [failure, body, text, success] of [
    ['/fail', 'Disk 2 is full', 'a failure.\nDisk 2 is full', ''],
    ['/fail', 'x'.repeat(5_000_000), 'a failure.', '/0'],
    ['/255', undefined, 'exit status 255.', '/0'],
    ['?status=down&msg=backup+failed', undefined, 'a failure.\nbackup failed', '?status=up&msg=OK&ping='],
  ] as const) {
    expect(await beat(node, token, failure, body)).toBe(200)
    const others = ['/start', '/log', '/256', '/done'].map((signal) => beat(node, token, signal))
    expect(await Promise.all(others)).toEqual([200, 200, 400, 400])
    expect(await ringing()).toEqual([`Heartbeat failed: backup has reported ${text}`])
    expect(await beat(node, token, success)).toBe(200)
    expect(await ringing()).toEqual([])
  }
})

test.concurrent('nobody can end the alarm of a dead sender, and removing its heartbeat is no all-clear', async () => {
  const { node } = shared
  const { api } = node.owner
  const channel = await node.newChannel([])
  const client = await node.connect(node.owner)
  await create(node, 'fan', [channel])
  const { alarm } = await client.next('alarm', (frame) => frame.alarm.channel === channel)
  for (const t of ['cancelAlarm', 'clearAlarm']) {
    client.send({ t, id: t, channel, seq: alarm.seq })
    expect((await client.next('error', ({ id }) => id === t)).message).toContain('sends again')
  }
  client.send({ t: 'delete', id: 'delete', channel, seq: alarm.seq })
  await client.next('alarm', (frame) => frame.alarm.from === alarm.from && frame.alarm.id !== alarm.id)
  await api.tokens.setHeartbeat.mutate({ program: alarm.from, expectEveryMs: null })
  const { data = {} } = await client.next('entry', ({ body }) => body.includes('no longer monitored'))
  expect(Object.keys(data)).toEqual(['nodeText'])
  expect((await api.alarms.list.query({ channel, state: 'all' })).alarms).toMatchObject([
    { closed: { reason: 'cancelled' } },
    { closed: { reason: 'cancelled' } },
  ])
})
