/** Features on one shared cluster of 2 with an edge node. The cluster loses its quorum with either member. */
import { cpSync } from 'node:fs'
import { join } from 'node:path'
import type { Api } from '@holdfast/api/client/api'
import { deviceKeyOf, generateKeyPair } from '@holdfast/api/client/device-key'
import { login } from '@holdfast/api/client/login'
import { createNodeFetch } from '@holdfast/api/client/node'
import { expect, test } from 'vitest'
import { newPorts, portFlags, TestNodes } from '../cluster-harness.ts'
import { eventually, ownerName, startNode, type TestNode, testPassword } from '../harness.ts'
import { startOidcProvider } from '../identity/oidc-provider.ts'
import { holdfast } from '../node-process.ts'
import { readNodeViews } from '../node-views.ts'
import { Phone } from '../pager-client.ts'
import { sharedCluster } from '../shared-cluster.ts'
import { backUp, done, entriesOf, folder, withKey } from './backup-steps.ts'
import { onceThere, startLater } from './copy-steps.ts'
import { planOf, restart } from './restart-steps.ts'

const shared = sharedCluster(2)

const names = (jobs: { name: string }[]) => jobs.map(({ name }) => name)

async function approveDevices({ owner }: TestNode): Promise<void> {
  const { version } = await owner.api.settings.get.query()
  await owner.api.settings.update.mutate({ version, deviceApproval: 'auto' })
}

test('any member continues a single sign-on, and rejects a replayed code', async () => {
  const cluster = await shared.cluster()
  const [first, second] = cluster.nodes.map((node) => node.api().oidc) as [Api['oidc'], Api['oidc']]
  await using own = await startOidcProvider({ redirectUris: cluster.nodes.map(({ url }) => `${url}/sso`) })
  await cluster.api(cluster.first).oidc.set.mutate({ version: 0, ...own.settings })
  const begin = (at: Api['oidc']) => at.begin.mutate({ purpose: 'sign-in' })
  await eventually('the new node has the setting and the key', () => begin(second).catch(() => null))
  const { url, flow } = await begin(first)
  const callback = { flow, query: (await own.browser().authorize(url, 'kari')).query }
  const finished = await second.finish.mutate(callback)
  await expect(first.finish.mutate(callback)).rejects.toMatchObject({
    code: 'wrong-code',
    message: expect.stringContaining('authorization code'),
  })
  const ticket = finished.purpose === 'sign-in' ? finished.ticket : ''
  expect((await first.login.mutate({ ticket })).person.name).toBe('kari')
})

test('the backup of a member becomes a single node, which grows to a cluster again', async () => {
  const original = await shared.cluster()
  const [first, member] = original.nodes as [TestNode, TestNode]
  const { key, keyFile, path } = await withKey(first)
  const anna = await first.newPerson()
  const channel = await first.newChannel([anna])
  const sender = first.sdk(anna)
  const acks = await Promise.all(Array.from({ length: 200 }, (_, i) => sender.send(channel, `message ${i}`)))
  // The other member's backup must hold all that the first one acknowledged. It makes none before it has received the CA key.
  const { file } = await eventually('a backup of the member', () =>
    backUp(member, original.api(member)).catch(() => null),
  )
  // The member tests its backup while messages are sent, and the other member shows the result.
  await original.api(member).backups.test.mutate({ file, key: key.secret })
  await sender.send(channel, 'during the test')
  await eventually(
    'the test',
    async () => (await first.owner.api.backups.status.query()).proven?.file === file,
  )
  // The other member fetches it, and its copy is enough for the restore.
  const { backups } = first.owner.api
  await eventually('the copy', async () => (await backups.status.query()).memberCopy?.nodes.length === 2)
  await eventually('its listing', async () =>
    (await backups.list.query()).files.some((each) => each.file === file),
  )
  const [from, dataDir] = [join(first.dataDir, 'backups', file), join(path, 'data')]
  done(await holdfast(['backup', 'restore', from, '--data', dataDir, '--key-file', keyFile]))

  const ports = await newPorts()
  const restored = await startNode({
    setUp: false,
    signInOwner: true,
    dataDir,
    port: ports.https,
    flags: portFlags(ports),
  })
  await using cluster = new TestNodes(path, [restored])
  const reader = await restored.signIn(anna.name)
  const ids = (await entriesOf(reader.api, channel)).map(({ id }) => id)
  expect(ids.toSorted()).toEqual(acks.map(({ id }) => id).toSorted())
  const alone = await cluster.view(restored)
  expect(alone).toMatchObject({ mode: 'single' })
  expect(alone.members).toHaveLength(1)
  expect(await restored.owner.api.audit.verify.mutate()).toMatchObject({ ok: true, faults: [] })

  await cluster.form(1)
  const joined = await cluster.join('fresh')
  await cluster.whole()
  expect(await entriesOf(joined.api(reader.token), channel)).toHaveLength(200)
})

test('regression: a copy of a member that is started beside it does not take its place among the others', async () => {
  const cluster = await shared.cluster()
  const member = cluster.nodes[1] as TestNode
  await member.stop()
  const dataDir = join(folder(), 'copy')
  cpSync(member.dataDir, dataDir, { recursive: true })
  await member.startAgain()
  await cluster.settled()
  // The others know by now that the member's log goes further than the copy's.
  await cluster.first.newChannel([])
  await cluster.settled()
  const ports = await newPorts()
  await using copy = await startLater({ dataDir, port: ports.https, flags: portFlags(ports) })
  // No beacon tells it: it looks where the others reach the member.
  await eventually('the copy gives way', async () => {
    const view = await cluster
      .api(copy)
      .copies.get.query()
      .catch(() => null)
    return view?.held === true
  })
  expect(copy.log).not.toContain('rejoining the cluster')
  // People are told there what is the matter, and can decide.
  const { alerts } = await onceThere(() => cluster.api(copy).overview.status.query())
  expect(alerts.find(({ code }) => code === 'copy')?.message).toContain('give it a new identity')
  await onceThere(() => cluster.api(copy).copies.renew.mutate())
  await cluster.settled()
  expect(member.log).not.toContain('removed')
})

test('a client that is further than the whole cluster raises the alert at every node, and misses nothing that follows', async () => {
  const cluster = await shared.cluster()
  const { first } = cluster
  const channel = await first.newChannel([])
  const sender = first.sdk(first.owner)
  await sender.send(channel, 'kept')
  await cluster.settled()
  const reader = (cluster.nodes[1] as TestNode).sdk(first.owner, { since: { [channel]: 3 } })
  const undone: unknown[] = []
  const seen: string[] = []
  reader.on('branch', (change) => void undone.push(...change.undone))
  reader.on('entry', ({ body }) => void seen.push(body))
  for (const node of cluster.nodes)
    await eventually('the alert', async () => {
      const { alerts } = await cluster.api(node).overview.status.query()
      return alerts.some(({ code, message }) => code === 'state-went-back' && message.includes('2 to 3'))
    })
  await sender.send(channel, 'second')
  await eventually('the reader has it', async () => seen.includes('second'))
  expect(undone).toEqual([{ channel, from: 2, to: 3 }])
})

test('every member knows where a device is connected, and since when it is offline', async () => {
  const cluster = await shared.cluster()
  const { first } = cluster
  const second = cluster.nodes[1] as TestNode
  await approveDevices(first)
  const anna = await first.newPerson()
  const edge = await shared.edge()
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
  await restart(cluster.api(first), 'node2', true)
  const restarted = second.api(first.owner.token)
  const history = await eventually('the member is back', () =>
    restarted.devices.connections.query({ id }).catch(() => null),
  )
  expect(history.map(({ node }) => node)).toEqual(['pier', 'node2'])
  expect(await restarted.presence.list.query()).toContainEqual(
    expect.objectContaining({ person: anna.id, state: 'offline', lastSite: 'pier' }),
  )
})

test('every cluster member sees, rings and disconnects a pager at another one', async () => {
  const cluster = await shared.cluster()
  const { first } = cluster
  const { api } = first.owner
  await approveDevices(first)
  const anna = await first.newPerson()
  const pager = await anna.api.pagers.add.mutate({ name: 'phone' })
  const { id } = pager
  const phone = new Phone(cluster.nodes[1] as TestNode, pager)
  const stream = await phone.stream()
  await eventually(
    'the connection is stored',
    async () => (await api.devices.connections.query({ id }))[0]?.node === 'node2',
  )
  expect((await api.presence.list.query()).find(({ person }) => person === anna.id)).toMatchObject({
    state: 'offline',
    devices: [{ id }],
  })
  await anna.api.pagers.test.mutate({ id })
  await stream.until(({ title }) => title === 'Test alarm')

  await api.people.suspend.mutate({ id: anna.id })
  await eventually('the stream ends', () => Promise.resolve(stream.isClosed))
  expect((await phone.get('/TOPIC/auth')).status).toBe(403)
  await api.people.resume.mutate({ id: anna.id })
  const resumed = await eventually('the pager reconnects', () => phone.stream().catch(() => null))
  await api.people.erase.mutate({ id: anna.id })
  await eventually('the stream ends', () => Promise.resolve(resumed.isClosed))
  expect((await phone.get('/TOPIC/auth')).status).toBe(401)
})

test('members and an edge node reach each other, and list their jobs', async () => {
  const [cluster, edge] = [await shared.cluster(), await shared.edge()]
  const [atFirst, atSecond] = cluster.nodes.map((node) => cluster.api(node)) as [Api, Api]
  const { startedAt } = await atSecond.nodes.restartPlan.query({})
  expect(await planOf(atFirst, 'node2')).toMatchObject({ startedAt })

  // One of the members has the link, and the other forwards to it.
  const pier = await planOf(atFirst, 'pier')
  expect(pier).toMatchObject({ node: 'pier', warning: null })
  expect(await planOf(atSecond, edge.id)).toEqual(pier)
  for (const node of ['node2', 'pier']) {
    await readNodeViews(atFirst, node)
    expect(await atFirst.nodeConfig.set.mutate({ node, key: 'logLevel', value: 'info' })).toMatchObject({
      configured: 'info',
    })
    await atFirst.nodeConfig.createMetricsToken.mutate({ node })
    await atFirst.nodeConfig.revokeMetricsToken.mutate({ node })
  }
  expect((await atFirst.storedFiles.nodes.query()).map(({ state }) => state?.files)).toEqual([0, 0])

  const members = [
    await atFirst.nodeJobs.list.query({}),
    await atFirst.nodeJobs.list.query({ node: 'node2' }),
  ]
  const compactions = members.flat().filter(({ name }) => name === 'raft-compaction')
  expect(compactions.map(({ isStandby }) => isStandby).sort()).toEqual([false, true])
  const ofPier = await atFirst.nodeJobs.list.query({ node: 'pier' })
  expect(names(ofPier)).toContain('outbox-replay')
  // Prometheus rejects duplicate series.
  for (const jobs of [...members, ofPier]) expect([...new Set(names(jobs))]).toEqual(names(jobs))

  const { api: atEdge } = await edge.node.signIn(ownerName)
  expect(names(await atEdge.nodeJobs.list.query({}))).toContain('outbox-replay')
  expect(await atEdge.nodes.restartPlan.query({})).toEqual(pier)
  expect(await planOf(atEdge, 'node2')).toMatchObject({ startedAt })
  expect(await atEdge.nodes.restart.mutate({})).toEqual(pier)
  await eventually(
    'pier has restarted',
    async () => (await planOf(atSecond, 'pier')).startedAt !== pier.startedAt,
  )
  await expect(atFirst.nodes.restart.mutate({ node: 'node2' })).rejects.toThrow('The cluster is read-only')
})

test('a link that closes without a quorum is dated correctly, and recorded when the quorum returns', async () => {
  const [cluster, edge] = [await shared.cluster(), await shared.edge()]
  const [first, second] = cluster.nodes as [TestNode, TestNode]
  const viewAt = async (node: TestNode, state: string) =>
    await eventually(state, async () =>
      (await cluster.api(node).edges.list.query()).find((each) => each.state === state),
    )
  const connected = await viewAt(second, 'connected')
  await second.stop()
  // A node without a quorum closes its links.
  const cut = await viewAt(first, 'cut')
  await edge.node.stop()
  expect(cut.since).toBeGreaterThan(connected.since ?? Infinity)
  await second.startAgain()
  expect(await viewAt(second, 'cut')).toMatchObject({ name: 'pier' })
  await eventually('the outage is reported', () =>
    cluster
      .api(second)
      .nodes.restartPlan.query({ node: 'pier' })
      .then(
        () => false,
        (error: Error) => error.message.includes('its link is down'),
      ),
  )
})

test('an offline member is reported, jobs are listed without a quorum or a link, and only a forced restart works', async () => {
  const [cluster, edge] = [await shared.cluster(), await shared.edge()]
  const [first, second] = cluster.nodes as [TestNode, TestNode]
  const api = cluster.api(first)
  const atEdge = await eventually('a sign-in at the site', () =>
    edge.node.signIn(ownerName).catch(() => null),
  )
  await second.kill('SIGKILL')
  await expect(api.nodes.restartPlan.query({ node: 'node2' })).rejects.toThrow('it is offline')
  await eventually('the quorum is lost', async () =>
    (await api.overview.status.query()).alerts.some(({ code }) => code === 'quorum'),
  )
  expect(names(await api.nodeJobs.list.query({}))).toContain('raft-membership')
  await eventually('the warning', async () => (await planOf(api, 'node1')).warning?.includes('audit log'))
  await api.nodes.restart.mutate({ force: true })
  await eventually('the warning is logged', async () => first.log.includes('waits for a quorum'))

  await first.kill('SIGKILL')
  const alone = await eventually('pier answers alone', () =>
    atEdge.api.nodeJobs.list.query({}).catch(() => null),
  )
  expect(names(alone)).toContain('outbox-replay')
})
