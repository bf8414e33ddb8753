/** Another CA takes the place of the facility's, on every node, while people who know either of them are served. */
import { connect } from 'node:tls'
import { createApi } from '@holdfast/api/client/api'
import { createNodeFetch } from '@holdfast/api/client/node'
import { newCodeSecret } from '@holdfast/api/contract/factors'
import { expect, test } from 'vitest'
import { codeOf } from '../../src/services/identity/factors/factors-fixture.ts'
import { codePeriodMs } from '../../src/trust/one-time-codes.ts'
import { startCluster } from '../cluster-harness.ts'
import { startEdge } from '../edge-harness.ts'
import { freePorts } from '../free-ports.ts'
import { eventually, startNode, type TestNode, testPassword } from '../harness.ts'

/** Whether a system that trusts `ca` alone opens the node by this name; without one by its address. */
function opens(node: Pick<TestNode, 'port'>, ca: string, name?: string): Promise<boolean> {
  return new Promise((resolve) => {
    const by = name === undefined ? {} : { servername: name }
    const socket = connect({ host: '127.0.0.1', port: node.port, ca, ...by }, () => {
      socket.destroy()
      resolve(true)
    })
    socket.once('error', () => resolve(false))
  })
}

test('a new CA reaches every node, and who needs the one before is known and served until its end', async () => {
  await using cluster = await startCluster(3)
  const { nodes, first } = cluster
  const { api } = first.owner
  const all = async (ca: string, name?: string) =>
    await Promise.all(nodes.map((node) => opens(node, ca, name)))
  const [yes, no] = [
    [true, true, true],
    [false, false, false],
  ]
  const before = first.ca
  // A new member issues its certificates when it votes and has the key.
  await eventually('every node serves the domain', async () =>
    (await all(before, 'testbed.internal')).every((isOpen) => isOpen),
  )
  const { addresses } = await api.overview.status.query()
  expect(addresses[0]).toBe(`https://node1.testbed.internal:${first.port}`)

  const secret = newCodeSecret()
  const code = (ahead: number) => codeOf(secret, Math.floor(Date.now() / codePeriodMs) + ahead)
  const anna = await first.newPerson({ name: 'anna' })
  await anna.api.factors.addCode.mutate({ name: 'phone', secret, code: code(0) })
  // No node has the key of the factors in its memory then.
  await first.restart()
  await cluster.whole()
  const { members } = await cluster.view(first)
  const follower = nodes[members.find(({ leader }) => leader)?.name === 'node1' ? 1 : 0]

  const view = await cluster
    .api(follower as TestNode)
    .ca.replace.mutate({ domain: 'new.internal', publicNames: ['chat.example.org'] })
  expect(view).toMatchObject({
    domain: 'new.internal',
    publicNames: expect.arrayContaining(['chat.example.org']),
  })
  const offered = async () =>
    new Set(await Promise.all(nodes.map(async (node) => (await node.http().call('/ca.pem')).body)))
  await eventually('every node has the new CA', async () => {
    const found = await offered()
    return found.size === 1 && !found.has(before)
  })
  const [after = ''] = await offered()

  for (const name of [undefined, 'localhost'])
    for (const ca of [before, after]) expect(await all(ca, name), name).toEqual(yes)
  expect(await all(before, 'testbed.internal')).toEqual(yes)
  expect(await all(after, 'testbed.internal')).toEqual(no)
  for (const name of ['new.internal', 'trust.new.internal']) {
    expect(await all(after, name), name).toEqual(yes)
    expect(await all(before, name), name).toEqual(no)
  }

  const laggards = async () => (await api.ca.status.query()).former?.laggards.map((each) => each.sessionId)
  expect(await laggards()).toContain(first.owner.sessionId)
  const check = await api.ca.check.query()
  expect(check).toMatchObject({ host: 'trust.new.internal', fingerprint: view.fingerprint })
  const stranger = cluster.nodes[1]?.api()
  await expect(stranger?.ca.confirm.mutate({ code: `${check?.code}x` })).rejects.toMatchObject({
    code: 'wrong-code',
  })
  await stranger?.ca.confirm.mutate({ code: check?.code ?? '' })
  await eventually('the session is known to trust it', async () => (await api.ca.check.query()) === null)
  expect(await laggards()).not.toContain(first.owner.sessionId)

  await api.ca.end.mutate({ days: 0 })
  await eventually('nobody is served by the CA before', async () =>
    (await Promise.all([all(before), all(before, 'testbed.internal')])).flat().every((isOpen) => !isOpen),
  )
  expect(await all(after)).toEqual(yes)
  await first.restart()
  expect(await opens(first, after, 'new.internal')).toBe(true)

  // Regression: an early end took the only key that opened the secrets of apps.
  using fetch = createNodeFetch({ ca: after })
  const factor = { kind: 'code', code: code(1) } as const
  await createApi({ urls: [first.url], fetch }).auth.login.mutate({
    name: 'anna',
    password: testPassword,
    factor,
  })
})

test('an edge node serves its names in both domains until the end, and is listed while it is cut off', async () => {
  const [port = 0] = await freePorts(1)
  await using home = await startNode({ flags: ['--syslog-port', String(port)] })
  await using edge = await startEdge(home)
  const { ca } = home.owner.api
  const before = home.ca
  // Regression: the one that is refused took the key of the other away.
  const both = await Promise.allSettled([1, 2].map(() => ca.replace.mutate({ domain: 'new.internal' })))
  expect(both.map(({ status }) => status).toSorted()).toEqual(['fulfilled', 'rejected'])
  const offered = async (node: TestNode) => (await node.http().call('/ca.pem', { trustNobody: true })).body
  await eventually('the edge has the new CA', async () => (await offered(edge.node)) !== before)
  const after = await offered(home)
  const served = () =>
    Promise.all([
      opens(edge.node, before),
      opens(edge.node, before, 'pier.testbed.internal'),
      opens(edge.node, after),
      opens(edge.node, after, 'pier.new.internal'),
    ])
  expect(await served()).toEqual([true, true, true, true])

  // Devices that check the certificate go on too.
  const channels = [await home.newChannel([])]
  await home.owner.api.tokens.create.mutate({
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
