import { expect, test } from 'vitest'
import { startCluster } from '../cluster-harness.ts'
import { startEdge } from '../edge-harness.ts'
import { eventually } from '../harness.ts'
import { sharedNode } from '../shared-facility.ts'

const shared = sharedNode()

test('an edge node tells what it reaches, and of one that is cut off it is known what waits for it', async () => {
  const core = shared.node
  const anna = await core.newPerson({ name: 'anna' })
  const channel = await core.newChannel([anna])
  const { topology } = core.owner.api
  expect(await topology.test.mutate()).toMatchObject({ nodes: [{ kind: 'member' }], paths: [], nftables: [] })
  await using edge = await startEdge(core)
  const { nodes, paths } = await topology.test.mutate()
  const [member] = nodes
  expect(nodes).toMatchObject([
    { kind: 'member', name: 'node1', state: 'online' },
    { kind: 'edge', name: 'pier', state: 'online', follows: member?.id, testedAt: expect.any(Number) },
  ])
  expect(paths).toMatchObject([
    { from: edge.id, to: member?.id, port: 'https', number: edge.line.port, state: 'open', problem: null },
  ])
  const { delayMs } = await eventually('the delay is known', async () => {
    const [, pier] = (await topology.get.query()).nodes
    return typeof pier?.delayMs === 'number' && pier
  })
  expect(String(delayMs)).toMatch(/^\d+(\.\d)?$/)
  // Long before the line counts as cut.
  edge.line.pull()
  expect((await topology.test.mutate()).paths).toMatchObject([
    { state: 'unknown', problem: expect.stringContaining('pier') },
  ])
  edge.line.cut()
  await eventually('home notices', async () => (await topology.get.query()).nodes[1]?.state === 'cut')
  const client = await core.connect(anna)
  for (const body of ['one', 'two', 'three']) await client.say(channel, body)
  const after = await topology.get.query()
  expect(after.nodes[1]).toMatchObject({ waiting: { atHome: 3 }, follows: null, delayMs: null })
  expect(after.paths).toMatchObject([{ state: 'unknown' }])
})

test('members try every port that they need, also when too few are there to decide', {
  tags: 'full',
}, async () => {
  await using cluster = await startCluster(2)
  const { first, nodes } = cluster
  const { topology } = first.owner.api
  // A member that has just joined announces its HTTPS port through the log.
  const { paths } = await eventually('every port is known', async () => {
    const view = await topology.test.mutate()
    return view.paths.every(({ state }) => state !== 'unknown') && view
  })
  expect(paths.map(({ port, state }) => `${port} ${state}`).toSorted()).toEqual(
    ['https', 'peer', 'raft'].flatMap((port) => [`${port} open`, `${port} open`]),
  )
  await nodes.find((node) => node !== first)?.kill('SIGKILL')
  await eventually('the way is closed', async () => {
    const closed = (await topology.test.mutate()).paths.filter(({ state }) => state === 'closed')
    return closed.length === 3 && closed.every(({ problem }) => problem?.startsWith('connection refused'))
  })
})

test('two who arrange the nodes do not overwrite each other, and a picture is one', async () => {
  const core = shared.node
  const { topology } = core.owner.api
  const change = {
    version: 0,
    places: { n_1: [0.5, 1] as [number, number] },
    networks: { '10.0.0.0/24': 'Core' },
  }
  await topology.arrange.mutate(change)
  await expect(topology.arrange.mutate(change)).rejects.toMatchObject({ code: 'conflict' })
  const picture = { type: 'image/png' as const, width: 4, height: 3 }
  const script = Buffer.from('<svg onload="alert(1)"/>').toString('base64')
  await expect(topology.setPicture.mutate({ picture: { ...picture, data: script } })).rejects.toMatchObject({
    code: 'bad-request',
  })
  const data = Buffer.from('89504e470d0a1a0a00', 'hex').toString('base64')
  await topology.setPicture.mutate({ picture: { ...picture, data } })
  const { drawing } = await topology.get.query()
  expect(drawing).toEqual({
    ...{ version: 1, places: change.places, networks: change.networks },
    picture: { version: 1, width: 4, height: 3 },
  })
  expect(await topology.picture.query({ version: 1 })).toEqual({ ...picture, data })
})
