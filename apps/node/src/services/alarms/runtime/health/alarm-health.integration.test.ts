import { expect, test } from 'vitest'
import { eventually, startNode } from '../../../../../test/harness.ts'

test('staff see overdue alarms and unreachable people, but no text and no hidden members', async () => {
  await using node = await startNode()
  const { api } = node.owner
  const [anna, helpdesk] = [await node.newPerson(), await node.newPerson({ role: 'helpdesk' })]
  const channel = await node.newChannel([anna])
  const ack = { withinMs: 1000, from: 'any' } as const
  const { program } = await api.tokens.create.mutate({
    name: 'ups',
    channels: [channel],
    can: ['post', 'device'],
    networks: ['127.0.0.2'],
    alarmRule: { ack },
  })
  const { seq } = await api.messages.post.mutate({ channel, text: 'Ammonia leak', ack })
  await api.messages.post.mutate({ channel, text: 'Gate open', ack: { ...ack, withinMs: 600_000 } })
  await eventually('the deadline', async () => (await api.alarms.health.query()).overdue.rows[0])

  const inside = await api.alarms.health.query()
  expect(inside).toMatchObject({
    open: 2,
    overdue: { total: 1, rows: [{ recipients: 1, acknowledged: 0, message: { channel, seq } }] },
    silentChannels: { rows: [{ id: channel, recipients: 2, reachable: 0 }] },
  })
  expect(inside.unreachable.rows).toContainEqual(expect.objectContaining({ id: anna.id, hasPager: false }))
  const outside = await helpdesk.api.alarms.health.query()
  expect(outside).toMatchObject({
    overdue: { total: 1, rows: [{ channel: null, senderName: null, message: null }] },
    silentChannels: { total: 1, rows: [] },
    unreachable: { total: 2, rows: [] },
  })
  expect(JSON.stringify([inside, outside])).not.toContain('Ammonia')

  await node.connect(node.owner)
  await eventually(
    'the owner is reachable',
    async () => (await api.alarms.health.query()).unreachable.total === 1,
  )
  expect((await api.alarms.health.query()).silentChannels.rows).toMatchObject([{ reachable: 1 }])
  expect((await helpdesk.api.alarms.health.query()).silentChannels.total).toBe(0)
  expect(await api.alarms.delivery.query({ program: program.id })).toMatchObject([
    { id: channel, messageSeq: 0, alarmSeq: 0, reachable: 1, ringsCaller: true },
  ])

  const direct = await anna.api.channels.direct.mutate({ person: helpdesk.id })
  await anna.api.messages.post.mutate({ channel: direct.id, text: 'Call me', ack })
  await eventually('its deadline', async () => (await api.alarms.health.query()).overdue.rows[1])
  expect((await api.alarms.health.query()).overdue.rows).toMatchObject([
    { channel: { id: channel }, senderName: expect.any(String) },
    { channel: null, senderName: null },
  ])
  expect((await helpdesk.api.alarms.health.query()).overdue.rows[1]?.senderName).toBeTruthy()

  const networks = ['127.0.0.3']
  expect(await api.tokens.setNetworks.mutate({ program: 'ups', networks })).toMatchObject({ networks })
  await api.tokens.create.mutate({
    name: 'display',
    channels: [channel],
    can: ['read', 'device'],
    networks: ['127.0.0.4'],
  })
  await expect(
    api.tokens.setNetworks.mutate({ program: 'display', networks: ['127.0.0.5'] }),
  ).rejects.toThrow('cannot read')
})
