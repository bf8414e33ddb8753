import { expect, test } from 'vitest'
import { bodiesAt } from '../edge-harness.ts'
import { eventually, type Person } from '../harness.ts'
import { sharedFacility } from '../shared-facility.ts'

const shared = sharedFacility()

test('people use the facility through an edge node as they would at home', async () => {
  const core = shared.node
  const [anna, ben] = [await core.newPerson(), await core.newPerson()]
  const channel = await core.newChannel([anna, ben])
  const atCore = await core.connect(ben)
  await atCore.say(channel, 'before the edge')
  const edge = await shared.edge()
  // Home checks the password, and opens the session.
  const annaThere = await edge.node.signIn(anna.name)
  const atEdge = await edge.node.connect(annaThere)
  const { entries } = await atEdge.history(channel)
  expect(entries.map(({ body }) => body)).toContain('before the edge')
  const { seq } = await atEdge.say(channel, 'from the edge')
  expect(await atCore.next('entry', ({ body }) => body === 'from the edge')).toMatchObject({
    seq,
    from: anna.id,
  })
  await atCore.say(channel, 'from home')
  expect(await atEdge.next('entry', ({ body }) => body === 'from home')).toMatchObject({ seq: seq + 1 })
  atCore.send({ t: 'typing', channel })
  expect(await atEdge.next('typing')).toMatchObject({ person: ben.id })
  await eventually('both sides know who is there', async () => {
    const here = async (person: Person) =>
      (await person.api.presence.list.query())
        .filter(({ state }) => state === 'online')
        .map((each) => each.person)
    const [there, athome] = [await here(annaThere), await here(ben)]
    return [anna.id, ben.id].every((id) => there.includes(id) && athome.includes(id))
  })
  await atEdge.edit(channel, seq, 'from the edge, changed')
  await atCore.next('entry', ({ kind, body }) => kind === 'edit' && body === 'from the edge, changed')
  // What is no message goes home as it came.
  const { id } = await annaThere.api.channels.direct.mutate({ person: ben.name })
  expect(await core.connect(anna).then((client) => client.say(id, 'hello'))).toMatchObject({ seq: 1 })
  expect(await core.owner.api.edges.list.query()).toMatchObject([
    { name: 'pier', state: 'connected', node: 'node1' },
  ])
})

test('while the line is cut messages wait at the edge, also when it is killed, and are stored in their order', async () => {
  const core = shared.node
  const ben = await core.newPerson()
  const anna = await core.newPerson()
  const channel = await core.newChannel([anna, ben])
  const edge = await shared.edge()
  const [annaThere, benThere] = [await edge.node.signIn(anna.name), await edge.node.signIn(ben.name)]
  const client = await edge.node.connect(annaThere)
  const other = await edge.node.connect(benThere)
  await client.say(channel, 'connected')
  edge.line.hold()
  await client.next('notice', ({ code }) => code === 'home')
  for (const body of ['one', 'two', 'three']) {
    client.send({ t: 'send', channel, id: `cut-${body}`, body, priority: 'high' })
    expect(await client.next('pending', ({ id }) => id === `cut-${body}`)).toMatchObject({ priority: 'high' })
  }
  expect(await other.next('pending', ({ body }) => body === 'two')).toMatchObject({ from: anna.id, channel })
  await edge.node.kill('SIGKILL')
  await edge.node.startAgain()
  // Who comes now sees what waits.
  const later = await edge.node.connect(benThere)
  expect(await later.next('pending', ({ body }) => body === 'three')).toMatchObject({ from: anna.id })
  const atCore = await core.connect(ben)
  await atCore.say(channel, 'meanwhile')
  edge.line.repair()
  const three = await atCore.next('entry', ({ body }) => body === 'three')
  expect(three.writtenAt).toBeLessThanOrEqual(three.at)
  const expected = ['connected', 'meanwhile', 'one', 'two', 'three'].map((body, i) => `${i + 1} ${body}`)
  expect(await bodiesAt(core, ben, channel)).toEqual(expected)
  await eventually('the edge has the same', async () => {
    const bodies = await bodiesAt(edge.node, benThere, channel)
    return JSON.stringify(bodies) === JSON.stringify(expected)
  })
})
