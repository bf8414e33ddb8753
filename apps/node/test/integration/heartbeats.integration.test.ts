import { expect, test } from 'vitest'
import { startEdge } from '../edge-harness.ts'
import { eventually } from '../harness.ts'
import { sharedNode } from '../shared-facility.ts'
import { create, events, keepBeating, untilView } from './heartbeat-steps.ts'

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
  await api.tokens.setHeartbeat.mutate({ program: alarm.from, expectEveryMs: null })
  expect(
    (await client.next('entry', ({ body }) => body.includes('no longer monitored'))).data,
  ).toBeUndefined()
  expect((await api.alarms.list.query({ channel, state: 'all' })).alarms).toMatchObject([
    { closed: { reason: 'cancelled' } },
  ])
})
