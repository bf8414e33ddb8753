import { expect, test } from 'vitest'
import { startEdge } from '../edge-harness.ts'
import { freePorts } from '../free-ports.ts'
import { eventually, startNode, type TestNode } from '../harness.ts'
import { opens } from './ca-steps.ts'

test('an edge node serves its names in both domains until the end, and is listed while it is cut off', async () => {
  const [port = 0] = await freePorts(1)
  await using core = await startNode({ flags: ['--syslog-port', String(port)] })
  await using edge = await startEdge(core)
  const { ca } = core.owner.api
  const before = core.ca
  // Regression: the one that is refused took the key of the other away.
  const both = await Promise.allSettled([1, 2].map(() => ca.replace.mutate({ domain: 'new.internal' })))
  expect(both.map(({ status }) => status).toSorted()).toEqual(['fulfilled', 'rejected'])
  const offered = async (node: TestNode) => (await node.http().call('/ca.pem', { trustNobody: true })).body
  await eventually('the edge has the new CA', async () => (await offered(edge.node)) !== before)
  const after = await offered(core)
  const served = () =>
    Promise.all([
      opens(edge.node, before),
      opens(edge.node, before, 'pier.testbed.internal'),
      opens(edge.node, after),
      opens(edge.node, after, 'pier.new.internal'),
    ])
  expect(await served()).toEqual([true, true, true, true])

  // Devices that check the certificate go on too.
  const channels = [await core.newChannel([])]
  await core.owner.api.tokens.create.mutate({
    name: 'ups',
    channels,
    can: ['post', 'device'],
    networks: ['127.0.0.1'],
  })
  expect(await opens({ port }, before)).toBe(true)

  const isListed = async () =>
    (await ca.status.query()).former?.laggards.some(({ person }) => person === 'pier') === true
  expect(await isListed()).toBe(false)
  edge.line.cut()
  await edge.node.restart()
  expect(await served()).toEqual([true, true, true, true])
  await eventually('it is listed', isListed)
  edge.line.repair()

  await ca.end.mutate({ days: 0 })
  await eventually('the end', async () => !(await opens(edge.node, before)))
  expect(await served()).toEqual([false, false, true, true])
})
