import { expect, test } from 'vitest'
import { startEdge } from '../edge-harness.ts'
import { eventually, startNode } from '../harness.ts'
import { holdfast } from '../node-process.ts'

test('people use home through a relay, which has no certificate to read along with', async () => {
  await using core = await startNode()
  const anna = await core.newPerson({ name: 'anna' })
  const channel = await core.newChannel([anna])
  await using relay = await startEdge(core, { name: 'gate', isRelay: true })
  // Clients meet home itself.
  expect(relay.node.ca).toBe(core.ca)
  const atCore = await core.connect(anna)
  const client = await relay.node.connect(await relay.node.signIn('anna'))
  await client.say(channel, 'through the relay')
  await atCore.next('entry', ({ body }) => body === 'through the relay')
  const { edges, topology } = core.owner.api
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
