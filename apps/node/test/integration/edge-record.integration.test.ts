import { join } from 'node:path'
import { beforeAll, expect, test } from 'vitest'
import { bodiesAt, courierWith, cutLink, limitLink, linkIsUp } from '../edge-harness.ts'
import { eventually, type Person, type TestNode } from '../harness.ts'
import { nextId, type RawClient } from '../raw-client.ts'
import { sharedNode } from '../shared-facility.ts'
import { tempFolder, terminal } from '../terminal.ts'

let replicated = ''
const shared = sharedNode({ policy: { deviceApproval: 'auto' } }, () => ({ channels: [replicated] }))

beforeAll(async () => {
  replicated = await shared.node.newChannel([])
})

async function queue(client: RawClient, channel: string, body: string): Promise<string> {
  const id = nextId()
  client.send({ t: 'send', channel, id, body })
  await client.next('pending', (frame) => frame.id === id)
  return id
}

const open = async (from: Person, person: string) => (await from.api.channels.direct.mutate({ person })).id

test('a site limited to one channel keeps its order, loses no edit and gets direct messages', async () => {
  const core = shared.node
  const add = (name: string) => core.newPerson({ name })
  const [eva, finn] = [await add('eva'), await add('finn'), await add('gil')]
  await core.owner.api.channels.addMembers.mutate({ id: replicated, members: [eva.id, finn.id] })
  const [channel, edge] = [replicated, await shared.edge()]
  const signIn = (name: string, node: TestNode) => terminal(node, name, '--no-device')

  // Gil never uses the site.
  const [gilAtCore, evaAtCore] = [await signIn('gil', core), await signIn('eva', core)]
  await gilAtCore('send', '@eva', 'before the first sign-in')
  const evaAtSite = await signIn('eva', edge.node)
  await expect.poll(() => evaAtSite('tail', '@gil', '--no-follow')).toMatch(/gil.*before the first sign-in/)
  await evaAtSite('send', '@gil', 'the answer')
  await expect.poll(() => gilAtCore('tail', '@eva', '--no-follow')).toMatch(/eva.*the answer/)
  await evaAtSite('send', `@${core.owner.name}`, 'a new conversation')
  const { id: direct } = await core.owner.api.channels.direct.mutate({ person: 'eva' })
  await expect.poll(() => bodiesAt(core, core.owner, direct)).toEqual(['1 a new conversation'])

  const courier = courierWith(join(tempFolder(), 'courier'))
  for (const by of ['link', 'courier', 'link with a quota']) {
    const post = async (body: string) => String((await (await core.connect(eva)).say(channel, body)).seq)
    const [uncontested, contested] = [await post('uncontested'), await post('contested')]
    const isLimited = by === 'link with a quota'
    const limit = (text: number | null) => limitLink(core, edge, { text })
    if (isLimited) await limit(200)
    let [evas, finns] = [await edge.node.connect(eva), await edge.node.connect(finn)]
    const { seq: head } = await finns.say(channel, 'connected')
    await cutLink(edge)
    await evaAtSite('edit', channel, uncontested, 'first')
    await evaAtSite('edit', channel, uncontested, 'second')
    await evaAtSite('edit', channel, contested, `stale, by ${by}`)
    await evaAtCore('edit', channel, contested, 'newer')
    const shown: string[] = []
    const fromFinn = new Set<string>()
    const write = async (client: typeof evas, count: number, priority = 'normal') => {
      const ids = Array.from({ length: count }, (_, i) => `${head}-${shown.length + i}`)
      shown.push(...ids)
      if (client === finns) for (const id of ids) fromFinn.add(id)
      client.send(...ids.map((id) => ({ t: 'send', channel, id, body: id, priority })))
      await eventually('the site shows it', async () =>
        [...client.all('pending'), ...client.all('ack')].some(({ id }) => id === ids.at(-1)),
      )
    }
    // Eva writes more than her quota. The urgent message is in the middle.
    for (let turn = 0; turn < 10; turn++) {
      await write(evas, 25)
      await write(finns, 2, turn === 5 ? 'urgent' : 'normal')
    }
    await edge.node.kill('SIGKILL')
    await edge.node.startAgain()
    ;[evas, finns] = [await edge.node.connect(eva), await edge.node.connect(finn)]
    if (by === 'courier') {
      await courier('export', edge.node)
      expect(await courier('import', core)).toMatchObject({ entries: shown.length + 3, refused: 1 })
      await courier('import', edge.node)
    }
    edge.line.repair()
    await linkIsUp(edge)
    await write(finns, 1)
    const stored = async () =>
      (await bodiesAt(core, finn, channel)).flatMap((each) => each.match(`${head}-\\d+$`) ?? [])
    if (isLimited) {
      await eventually('the urgent message arrives', async () => (await stored()).length >= 6 * 27)
      // Only the sender who is over quota waits.
      await expect.poll(stored).toContain(shown.at(-1))
      expect(await stored()).not.toContain(shown.findLast((id) => !fromFinn.has(id)))
      await limit(null)
      // The next link forwards the rest at once.
      edge.line.cut()
      edge.line.repair()
    }
    await eventually('the queue is stored', async () => (await stored()).length === shown.length)
    const order = (ids: string[]) =>
      isLimited ? [ids.slice(0, 6 * 27), Object.groupBy(ids, (id) => String(fromFinn.has(id)))] : ids
    expect(order(await stored())).toEqual(order(shown))
    expect(await bodiesAt(core, finn, channel)).toEqual(
      expect.arrayContaining([`${uncontested} second`, `${contested} newer`]),
    )
    expect(await evaAtCore('set-aside', '--json')).toContain(`stale, by ${by}`)
  }
})

test('direct messages of an outage are stored once and in order in the channel of their pair, by link and by courier', async () => {
  const core = shared.node
  const add = (name: string) => core.newPerson({ name })
  const [annAtCore, boAtCore] = [await add('ann'), await add('bo'), await add('cy'), await add('di')]
  const edge = await shared.edge()
  const [ann, bo] = [await edge.node.signIn('ann'), await edge.node.signIn('bo')]
  const run = await terminal(edge.node, 'ann')
  let bos = await edge.node.connect(bo)
  await cutLink(edge)

  // In a session that the site opened, the device signs the message with its channel's id.
  await run.login()
  expect(JSON.parse(await run('send', '@bo', 'first', '--json'))).toMatchObject({ pending: true })
  const { channel } = await bos.next('pending', ({ body }) => body === 'first')
  expect(bos.all('channel')).toMatchObject([{ change: 'added', channel: { id: channel, provisional: true } }])
  expect(await open(bo, 'ann')).toBe(channel)
  await queue(bos, channel, 'second')
  await expect(open(ann, 'nobody')).rejects.toThrow('There is no person nobody')
  const [withCy, unused] = [await open(bo, 'cy'), await open(bo, 'di')]
  await queue(bos, withCy, 'to another site')
  // The core creates the same channel meanwhile.
  expect(await open(boAtCore, 'ann')).toBe(channel)
  await (await core.connect(boAtCore)).say(channel, 'at the core')

  await edge.node.kill('SIGKILL')
  await edge.node.startAgain()
  bos = await edge.node.connect(bo)
  const anns = await edge.node.connect(ann)
  await bos.next('pending', (frame) => frame.body === 'first' && frame.channel === channel)
  const last = await queue(anns, channel, 'third')
  edge.line.repair()
  expect(await anns.next('ack', ({ id }) => id === last)).toMatchObject({ channel, seq: 4 })
  await bos.say(channel, 'with the link')
  const all = ['1 at the core', '2 first', '3 second', '4 third', '5 with the link']
  expect(await bodiesAt(core, boAtCore, channel)).toEqual(all)
  await anns.next('entry', ({ seq }) => seq === 5)
  expect(anns.all('entry').map(({ seq, body }) => `${seq} ${body}`)).toEqual(all)
  const changes = anns.all('channel').filter((frame) => frame.channel.id === channel)
  expect(changes.map(({ change }) => change)).toEqual(['added'])
  expect(await bodiesAt(core, boAtCore, withCy)).toEqual(['1 to another site'])
  // A conversation without messages stays usable.
  expect(await bos.say(unused, 'after the outage')).toMatchObject({ channel: unused, seq: 1 })
  const listed = async (person: Person) => (await edge.node.connect(person)).all('ready')[0]?.channels ?? []
  expect((await listed(bo)).map(({ peer, provisional }) => [peer?.name, provisional]).sort()).toEqual(
    ['ann', 'cy', 'di'].map((name) => [name, undefined]),
  )

  const live = await edge.node.connect(ann)
  await cutLink(edge)
  const carried = await open(ann, 'cy')
  await queue(live, carried, 'by courier')
  const courier = courierWith(join(tempFolder(), 'courier'))
  await courier('export', edge.node)
  expect(await courier('import', core)).toMatchObject({ entries: 1, refused: 0 })
  // The site has not seen the answer, so the next file repeats the first message.
  await queue(live, carried, 'by the next courier')
  await courier('export', edge.node)
  expect(await courier('import', core)).toMatchObject({ entries: 2, refused: 0 })
  await courier('import', edge.node)
  for (const [node, person] of [
    [core, annAtCore],
    [edge.node, ann],
  ] as const)
    expect(await bodiesAt(node, person, carried)).toEqual(['1 by courier', '2 by the next courier'])
})
