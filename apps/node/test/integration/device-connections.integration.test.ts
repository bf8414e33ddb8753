/** Connection history across cluster members and an edge site. */
import { deviceKeyOf, generateKeyPair } from '@holdfast/api/client/device-key'
import { login } from '@holdfast/api/client/login'
import { createNodeFetch } from '@holdfast/api/client/node'
import { expect, test } from 'vitest'
import { startCluster } from '../cluster-harness.ts'
import { startEdge } from '../edge-harness.ts'
import { eventually, startNode, type TestNode, testPassword } from '../harness.ts'

test('every member knows where a device is connected, and since when it is offline', async () => {
  await using cluster = await startCluster(2)
  const { first } = cluster
  const second = cluster.nodes[1] as TestNode
  const { version } = await first.owner.api.settings.get.query()
  await first.owner.api.settings.update.mutate({ version, deviceApproval: 'auto' })
  const anna = await first.newPerson()
  await using edge = await startEdge(first, { name: 'pier' })
  const deviceKey = await deviceKeyOf(await generateKeyPair({ extractable: true }))
  const { token, device } = await login({
    ...{ urls: [first.url], name: anna.name, password: testPassword, deviceKey },
    fetch: createNodeFetch({ ca: first.ca }),
    device: { name: 'tablet' },
  })
  const id = device?.id ?? ''
  const api = cluster.api(second)
  const offline = async () => (await api.devices.list.query({ offline: true })).rows.map((row) => row.id)
  const newest = async () => (await api.devices.connections.query({ id }))[0]

  for (const [node, origin] of [
    [second, { node: 'node2', site: 'main' }],
    [edge.node, { node: 'pier', site: 'pier' }],
  ] as const) {
    const client = node.sdk({ ...anna, token }, { deviceKey, program: 'tablet/2.1' })
    client.start()
    await eventually('the connection is stored', async () => (await newest())?.endedAt === null)
    expect(await newest()).toMatchObject({ ...origin, address: '127.0.0.1' })
    expect((await newest())?.client).toContain('tablet/2.1')
    await eventually('the device is online', async () => (await offline()).length === 0)
    client.close()
    await eventually('its end is stored', async () => (await newest())?.endedAt)
    await eventually('the device is offline', async () => (await offline()).includes(id))
  }

  await api.devices.setOfflineAlert.mutate({ id, minutes: 30, previous: null })
  await expect(api.devices.setOfflineAlert.mutate({ id, minutes: 5, previous: null })).rejects.toMatchObject({
    code: 'conflict',
  })
  expect((await api.overview.status.query()).devices).toMatchObject({ offline: 1, offlineWatched: 1 })
  await second.restart()
  const restarted = second.api(first.owner.token)
  const history = await eventually('the member is back', () =>
    restarted.devices.connections.query({ id }).catch(() => null),
  )
  expect(history.map(({ node }) => node)).toEqual(['pier', 'node2'])
  expect(await restarted.presence.list.query()).toContainEqual(
    expect.objectContaining({ person: anna.id, state: 'offline', lastSite: 'pier' }),
  )
})

test('programs are not counted as people', async () => {
  await using node = await startNode()
  await node.owner.api.people.add.mutate({
    name: 'ups',
    displayName: 'UPS',
    role: 'member',
    kind: 'service',
    password: testPassword,
  })
  await node.connect(await node.signIn('ups'))
  await node.connect(node.owner)
  expect((await node.status()).people).toBe(1)
  await eventually('both connections are sampled', async () => (await node.status()).sample.connections === 2)
  expect((await node.status()).sample.peopleOnline).toBe(1)
})
