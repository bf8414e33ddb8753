import type { EdgeView } from '@holdfast/api/contract/edges'
import { expect, test } from 'vitest'
import { startCluster } from '../cluster-harness.ts'
import { startEdge } from '../edge-harness.ts'
import { eventually, startNode, type TestNode } from '../harness.ts'
import { httpsCaller } from '../https-caller.ts'
import { holdfast } from '../node-process.ts'

test('people use home through a relay, which has no certificate to read along with', async () => {
  await using home = await startNode()
  const anna = await home.newPerson({ name: 'anna' })
  const channel = await home.newChannel([anna])
  await using relay = await startEdge(home, { name: 'gate', isRelay: true })
  // Clients meet home itself.
  expect(relay.node.ca).toBe(home.ca)
  const atHome = await home.connect(anna)
  const client = await relay.node.connect(await relay.node.signIn('anna'))
  await client.say(channel, 'through the relay')
  await atHome.next('entry', ({ body }) => body === 'through the relay')
  const { edges, topology } = home.owner.api
  expect(await edges.list.query()).toMatchObject([{ name: 'gate', isRelay: true, state: 'connected' }])
  const { nodes, paths } = await topology.test.mutate()
  expect(nodes).toMatchObject([{ kind: 'member' }, { kind: 'relay', name: 'gate', state: 'online' }])
  expect(paths).toMatchObject([{ from: relay.id, port: 'https', state: 'open' }])
  await relay.node.restart()
  expect((await relay.node.http().call('/healthz')).status).toBe(200)
  // Containers and updates ask so whether it works.
  const own = ['--data', relay.node.dataDir, '--port', String(relay.node.port)]
  expect(await holdfast(['health', ...own])).toMatchObject({ code: 0 })
  expect((await holdfast(['doctor', ...own])).stdout).toContain(
    'This node is a relay, and a core node is reachable',
  )
  // It takes home for gone only as long as it is.
  relay.line.cut()
  await expect(relay.node.http().call('/healthz')).rejects.toThrow()
  relay.line.repair()
  expect((await relay.node.http().call('/healthz')).status).toBe(200)
  await edges.remove.mutate({ id: relay.id })
  await eventually('the relay knows that it was removed', async () =>
    relay.node.log.includes('the core rejected this relay'),
  )
})

test('a relay spreads clients over the nodes, each stays with one, and they go on when it is gone, as an edge node does', async () => {
  await using cluster = await startCluster(3)
  const { first, nodes } = cluster
  const anna = await first.newPerson({ name: 'anna' })
  const channel = await first.newChannel([anna])
  await using relay = await startEdge(first, { name: 'gate', isRelay: true })
  const servedBy = async (client: number) => {
    const [port, ca] = [() => relay.node.port, () => relay.node.ca]
    const caller = httpsCaller({ port, ca, localAddress: `127.1.8.${client + 1}` })
    const { body } = await caller.call('/.well-known/holdfast').finally(() => caller.close())
    return (JSON.parse(body) as { node: { name: string } }).node.name
  }
  const served = () => Promise.all(Array.from({ length: 30 }, (_, client) => servedBy(client)))
  await eventually('all nodes have clients', async () => new Set(await served()).size === nodes.length)
  const before = await served()
  await using edge = await startEdge(first)
  const atEdge = await edge.node.connect(anna)
  const gone = await eventually(
    'the node that it follows',
    async () => (await first.owner.api.edges.list.query()).find(({ id }) => id === edge.id)?.node,
  )
  await nodes[Number(gone.slice('node'.length)) - 1]?.kill('SIGKILL')
  const after = await eventually('its clients are at others', async () => {
    const names = await served().catch(() => [gone])
    return !names.includes(gone) && names
  })
  // Nobody else has to move.
  for (const [i, name] of before.entries()) if (name !== gone) expect(after[i]).toBe(name)
  // A session is good at each, and what is sent is stored.
  await eventually('people go on', async () => {
    const client = await relay.node.connect(anna).catch(() => null)
    return await client?.say(channel, 'after').catch(() => null)
  })
  await atEdge.next('entry', ({ body }) => body === 'after')
  await atEdge.say(channel, 'from the edge')
  // The last one takes no changes: the site does not stay with it, and goes on by itself.
  const [last, other] = nodes.filter((_, i) => `node${i + 1}` !== gone) as [TestNode, TestNode]
  const [{ node: followed }] = (await cluster.api(last).edges.list.query()).filter(
    ({ id }) => id === edge.id,
  ) as [EdgeView]
  const notices = atEdge.all('notice')
  await (followed === `node${nodes.indexOf(other) + 1}` ? last : other).kill('SIGKILL')
  await atEdge.next('notice', (notice) => !notices.includes(notice) && notice.home?.isConnected === false)
})
