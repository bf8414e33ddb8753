/** One member does not use up the line of an edge node. These tests count its bytes. */
import { randomBytes } from 'node:crypto'
import { once } from 'node:events'
import { expect, test } from 'vitest'
import { WebSocket } from 'ws'
import { bodiesAt, startEdge } from '../edge-harness.ts'
import { upload } from '../file-client.ts'
import { eventually, ownerName, startNode, testPassword } from '../harness.ts'
import type { RawClient } from '../raw-client.ts'

const hourKb = 500
const hourBytes = hourKb * 1024
/** Text that hardly becomes smaller on the line. */
const noise = (length: number) => randomBytes(length).toString('base64').slice(0, length)
const times = <T>(count: number, each: (i: number) => T) => Array.from({ length: count }, (_, i) => each(i))

/** A site whose line has a bound. Mallory does her worst there, Anna goes on there, and Ben is at home. */
async function startSite() {
  await using stack = new AsyncDisposableStack()
  const home = stack.use(await startNode())
  const [mallory, anna, ben] = [await home.newPerson(), await home.newPerson(), await home.newPerson()]
  const channel = await home.newChannel([mallory, anna, ben])
  const crew = await home.owner.api.groups.create.mutate({ name: 'crew', members: [mallory.id, anna.id] })
  const env = { HOLDFAST_TRUSTED_PROXIES: '127.0.0.0/8' }
  const edge = stack.use(await startEdge(home, { groups: [crew.id], env }))
  const bound = (text: number | null) =>
    home.owner.api.edges.line.mutate({ id: edge.id, line: { hourlyKb: { text } } })
  await bound(hourKb)
  const [hers, annas, bens] = [
    await edge.node.connect(mallory),
    await edge.node.connect(anna),
    await home.connect(ben),
  ]
  // Its answer comes behind the bound.
  await annas.say(channel, 'before')
  const http = edge.node.http()
  /** Mallory's; undefined: it was cut. */
  const call = async (path: string, input: object, token: string | null = mallory.token) => {
    const headers = {
      'content-type': 'application/json',
      'x-forwarded-for': '10.0.0.9',
      ...(token !== null && { authorization: `Bearer ${token}` }),
    }
    const body = JSON.stringify(input)
    return (await http.call(path, { method: 'POST', headers, body }).catch(() => null))?.status
  }
  const before = edge.line.bytes
  /** Messages pass both ways, so do calls, and the line has carried little in both directions together. */
  const expectOthersGoOn = async (budget: string | null, partOfHour = 0.5) => {
    // It may be `pending` before, when home is slow.
    await annas.say(channel, 'from the site')
    await (await home.connect(ben)).say(channel, 'from home')
    await annas.next('entry', ({ body }) => body === 'from home')
    await edge.node.api(anna.token).messages.post.mutate({ channel, text: 'by a call' })
    expect(edge.line.bytes - before).toBeLessThan(partOfHour * hourBytes)
    if (budget) expect(await edge.node.metrics(home.owner)).toMatch(new RegExp(`budget="${budget}"} [1-9]`))
  }
  const cut = async () => {
    edge.line.cut()
    await hers.next('notice', ({ code }) => code === 'home')
  }
  const all = { home, edge, mallory, ben, channel, hers, annas, bens, bound, cut, call, expectOthersGoOn }
  return Object.assign(stack.move(), all)
}

/** Whether an entry was stored, waits at the site, or was refused. */
const answerTo = (client: RawClient, id: string) =>
  eventually(`the answer to ${id}`, async () =>
    client.frames.find(
      (frame) => ['ack', 'pending', 'error'].includes(frame.t) && 'id' in frame && frame.id === id,
    ),
  ).then(({ t }) => t)

test('the calls of the pages for staff fit into a share, and come from home', async () => {
  await using site = await startSite()
  const { api } = await site.edge.node.signIn(ownerName)
  await Promise.all([
    ...[api.auth.me.query(), api.overview.status.query(), api.people.list.query({})],
    ...[api.channels.list.query({}), api.devices.list.query({}), api.notices.list.query()],
    ...[api.edges.list.query(), api.topology.get.query(), api.settings.get.query()],
  ])
  expect(site.edge.node.log).not.toContain('lineCalls')
})

test('regression: large calls of one member are refused, and she still writes, reads and signs out', async () => {
  await using site = await startSite()
  const { call, channel, hers, edge, mallory } = site
  const post = (length: number) => call('/trpc/messages.post', { channel, text: noise(length) })
  for (let i = 0; i < 6; i++) await post(900_000)
  const statuses = []
  for (let i = 0; i < 30 && statuses.at(-1) !== 429; i++) statuses.push(await post(20_000))
  await site.expectOthersGoOn('lineCalls')
  // A body that is refused may be cut.
  expect(new Set(statuses.filter(Boolean))).toEqual(new Set([200, 429]))
  await hers.say(channel, 'her messages have a share of their own')
  const api = edge.node.api(mallory.token)
  expect(await api.auth.me.query()).toBeTruthy()
  await api.auth.logout.mutate()
})

test('regression: large answers, asked for all at once, do not use up the hour', async () => {
  await using site = await startSite()
  const { home, mallory, call } = site
  const archive = await home.newChannel([mallory])
  const atHome = await home.connect(mallory)
  for (let i = 0; i < 4; i++) await atHome.say(archive, 'a'.repeat(30_000))
  const page = () => call('/api/v1/messages.page', { channel: archive })
  await Promise.all(times(30, page))
  // Home may have cut them all: then this is the first that the edge node refuses.
  expect(await page()).toBe(429)
  await site.expectOthersGoOn('lineCalls')
})

test('regression: live data ends before the share does, and is then refused', async () => {
  await using site = await startSite()
  const { edge, mallory, call, channel } = site
  const open = () =>
    new WebSocket(`wss://127.0.0.1:${edge.node.port}/trpc`, {
      ca: edge.node.ca,
      origin: edge.node.url,
      headers: { cookie: `__Host-holdfast=${mallory.token}` },
    })
  const socket = open()
  await once(socket, 'open')
  const closed = once(socket, 'close')
  for (let i = 0; i < 6000 && socket.readyState === socket.OPEN; i++) {
    socket.ping(noise(120))
    await Promise.race([once(socket, 'pong'), closed])
  }
  socket.terminate()
  await site.expectOthersGoOn('lineCalls')
  expect(await call('/trpc/messages.post', { channel, text: noise(10_000) })).toBe(200)
  await expect(once(open(), 'open')).rejects.toThrow('429')
})

test('regression: signing in again and again does not use up the hour', async () => {
  await using site = await startSite()
  const { name } = site.mallory
  const input = { name, password: testPassword, padding: noise(7000) }
  const statuses = []
  for (let i = 0; i < 50 && statuses.at(-1) !== 429; i++)
    statuses.push(await site.call('/trpc/auth.login', input, null))
  await site.expectOthersGoOn('lineHour')
  expect(new Set(statuses)).toEqual(new Set([200, 429]))
})

test.each([
  ['messages', 'normal', false, 'lineMessages'],
  ['urgent messages', 'urgent', false, 'lineUrgent'],
  ['messages during a cut', 'normal', true, 'lineMessages'],
])(
  "regression: one member's %s wait beyond her share, and keep their order",
  async (_, priority, isCut, budget) => {
    await using site = await startSite()
    const { home, edge, hers, annas, ben, channel } = site
    if (isCut) await site.cut()
    // A short one would fit where a long one before it did not.
    const bodies = times(120, (i) => `m${i} ${noise(i % 2 === 0 ? 14_000 : 10)}`)
    for (const [i, body] of bodies.entries()) hers.send({ t: 'send', channel, id: `m${i}`, body, priority })
    expect(await answerTo(hers, 'm119')).toBe('pending')
    if (isCut) {
      annas.send({ t: 'send', channel, id: 'behind', body: 'behind all of hers' })
      await answerTo(annas, 'behind')
      edge.line.repair()
      await annas.next('ack', ({ id }) => id === 'behind')
    }
    await eventually('she is over her share', async () => edge.node.log.includes(budget))
    await site.expectOthersGoOn(budget)

    await site.bound(null)
    await annas.say(channel, 'behind the bound')
    hers.send({ t: 'send', channel, id: 'last', body: 'm120 last' })
    await hers.next('ack', ({ id }) => id === 'last')
    const stored = (await bodiesAt(home, ben, channel)).map((each) => each.replace(/^\d+ /, ''))
    expect(stored.filter((body) => /^m\d/.test(body))).toEqual([...bodies, 'm120 last'])
  },
)

/** A site, and an open channel at home whose past is longer than an hour of the line. */
async function startSiteWithPast() {
  await using stack = new AsyncDisposableStack()
  const site = stack.use(await startSite())
  const { home, edge, mallory, ben, bens, hers, bound } = site
  const id = await home.newChannel([ben], 'open')
  for (let i = 0; i < 25; i++) await bens.say(id, noise(30_000), { priority: i === 20 ? 'urgent' : 'normal' })
  // The site has heard from home since: that urgent message is old.
  await site.annas.say(site.channel, 'later')
  const { join, leave } = edge.node.api(mallory.token).channels
  const changes = (to: string) =>
    hers.next('channel', ({ change, channel }) => change === to && channel.id === id)
  const past = {
    id,
    changes,
    join: () => join.mutate({ id }).then(() => changes('added')),
    // An edge node that stores both changes before it looks has nothing to tell.
    leave: () => leave.mutate({ id }).then(() => changes('removed')),
    /** It gets its part of the hour, and comes whole without a bound. */
    expectToWait: async () => {
      await hers.say(id, 'behind the past')
      await site.expectOthersGoOn(null)
      await bound(null)
      await hers.next('entry', ({ body }) => body === 'behind the past')
      expect(await bodiesAt(edge.node, mallory, id)).toEqual(await bodiesAt(home, mallory, id))
    },
  }
  return Object.assign(stack.move(), { site, past })
}

test('regression: the past of a channel that a member joins again and again gets a part of the hour', async () => {
  await using all = await startSiteWithPast()
  const { site, past } = all
  for (let i = 0; i < 4; i++) {
    if (i > 0) await past.leave()
    await past.join()
  }
  await past.expectToWait()
  expect(await site.home.metrics()).toMatch(/budget="linePast"} [1-9]/)
})

test('regression: an urgent message from the site does not bring a past', async () => {
  await using all = await startSiteWithPast()
  const { site, past } = all
  await past.join()
  await site.hers.say(past.id, 'now', { priority: 'urgent' })
  await site.call('/trpc/messages.post', { channel: past.id, text: 'by a call', priority: 'urgent' })
  await past.expectToWait()
})

test.each(['there', 'cut'])(
  'an urgent message from home brings a past while the line is %s',
  async (line) => {
    await using all = await startSiteWithPast()
    const { site, past } = all
    const { mallory, bens, hers } = site
    if (line === 'cut') await site.cut()
    await mallory.api.channels.join.mutate({ id: past.id })
    await bens.say(past.id, 'fire', { priority: 'urgent' })
    site.edge.line.repair()
    await hers.next('entry', ({ body }) => body === 'fire')
  },
)

test('regression: a past that waits does not get the whole hour when the line is back, and home has restarted', async () => {
  await using all = await startSiteWithPast()
  const { site, past } = all
  await past.join()
  await site.cut()
  await site.home.restart()
  site.edge.line.repair()
  await past.expectToWait()
})

test.each(['new to the site', 'back at the site'])(
  'regression: the past of a channel that is %s after a cut gets a part of the hour',
  async (how) => {
    await using all = await startSiteWithPast()
    const { site, past } = all
    if (how === 'back at the site') await past.join().then(past.leave)
    await site.cut()
    await site.mallory.api.channels.join.mutate({ id: past.id })
    site.edge.line.repair()
    await past.changes('added')
    await past.expectToWait()
  },
)

test('regression: what one member writes at home leaves a part of the hour to the others', async () => {
  await using site = await startSite()
  const { home, edge, mallory, hers, bound } = site
  const atHome = await home.connect(mallory)
  const [first, second] = [await home.newChannel([mallory]), await home.newChannel([mallory])]
  for (let i = 0; i < 20; i++) for (const id of [first, second]) await atHome.say(id, noise(30_000))
  await atHome.say(first, 'the last one')
  await eventually('she is over her share', async () =>
    /budget="lineMessages"} [1-9]/.test(await home.metrics()),
  )
  await site.expectOthersGoOn(null, 0.8)
  await bound(null)
  await hers.next('entry', ({ body }) => body === 'the last one')
  expect(await bodiesAt(edge.node, mallory, first)).toEqual(await bodiesAt(home, mallory, first))
})

test('regression: a channel that is changed again and again at home does not hold up messages', async () => {
  await using site = await startSite()
  const { home, channel, annas, bens, bound } = site
  await bound(10)
  for (let i = 0; i < 100; i++)
    await home.owner.api.channels.update.mutate({ id: channel, topic: noise(250) })
  await bens.say(channel, 'from home')
  await annas.next('entry', ({ body }) => body === 'from home')
})

test('a raised bound lifts the refusal of calls at once', async () => {
  await using site = await startSite()
  const { call, channel, annas, bound } = site
  const post = () => call('/trpc/messages.post', { channel, text: noise(20_000) })
  await eventually('she is refused', async () => (await post()) === 429)
  await bound(2 * hourKb)
  await annas.say(channel, 'behind the bound')
  expect(await post()).toBe(200)
})

test('regression: messages that were set aside are posted again within a share', async () => {
  await using site = await startSite()
  const { home, edge, mallory, hers, channel, bound } = site
  // She saves them up. Many hours would do instead of a line without a bound.
  await bound(null)
  await site.cut()
  const ids = times(25, (i) => `m${i}`)
  for (const id of ids) hers.send({ t: 'send', channel, id, body: noise(30_000) })
  await answerTo(hers, 'm24')
  const { archive, unarchive } = home.owner.api.channels
  await archive.mutate({ id: channel })
  edge.line.repair()
  await hers.next('error', ({ id }) => id === 'm24')
  await unarchive.mutate({ id: channel })
  await bound(3 * hourKb)
  await eventually('the site may write again', () => site.annas.say(channel, 'again').catch(() => null))
  const before = edge.line.bytes
  const { refused } = await edge.node.api(mallory.token).messages.settle.mutate({ ids, post: true })
  await site.annas.say(channel, 'behind what was posted')
  expect(edge.line.bytes - before).toBeLessThan((3 * hourBytes) / 5)
  // The others stay, and can be posted later.
  expect(refused.length).toBeLessThan(ids.length)
  const left = (await mallory.api.messages.setAside.query()).map(({ id }) => id)
  expect(new Set(left)).toEqual(new Set(refused.map(({ id }) => id)))
})

test('regression: a long message does not come back with each of its files that is removed, beyond a share', async () => {
  await using site = await startSite()
  const { home, mallory, channel, call } = site
  const files: string[] = []
  for (let i = 0; i < 20; i++)
    files.push(await upload(home, mallory, Buffer.from(`${i}`), { name: `${i}.txt` }))
  await (await home.connect(mallory)).say(channel, noise(32_700), { files })
  const statuses = []
  for (let i = 0; i < 18 && statuses.at(-1) !== 429; i++)
    statuses.push(await call('/trpc/files.remove', { id: files[i] }))
  await site.expectOthersGoOn(null)
  expect(new Set(statuses)).toEqual(new Set([200, 429]))
})

test('regression: many short edits do not each come back with the text of a long one', async () => {
  await using site = await startSite()
  const { hers, channel } = site
  const { seq } = await hers.say(channel, 'first')
  const edit = (id: string, body: string) => ({ t: 'edit', channel, id, seq, body })
  hers.send(...times(40, (i) => edit(`e${i}`, `${i}`)), edit('long', noise(32_700)))
  await hers.next('ack', ({ id }) => id === 'long')
  await site.expectOthersGoOn(null)
})
