/** One user at a site cannot exhaust its link. These tests count its bytes. */
import { randomBytes } from 'node:crypto'
import { beforeAll, expect, test } from 'vitest'
import { addEdge, bodiesAt, cutLink, limitLink } from '../edge-harness.ts'
import { eventually, ownerName, testPassword } from '../harness.ts'
import type { RawClient } from '../raw-client.ts'
import { sharedNode, uniqueName } from '../shared-facility.ts'

const hourKb = 500
const hourBytes = hourKb * 1024
/** Text that hardly becomes smaller on the line. */
const noise = (length: number) => randomBytes(length).toString('base64').slice(0, length)
const times = <T>(count: number, each: (i: number) => T) => Array.from({ length: count }, (_, i) => each(i))

const env = { HOLDFAST_TRUSTED_PROXIES: '127.0.0.0/8' }
/** The group whose members' channels the site replicates. */
let crew = ''
const shared = sharedNode({}, () => ({ groups: [crew], env }))

beforeAll(async () => {
  crew = (await shared.node.owner.api.groups.create.mutate({ name: 'crew' })).id
})

/**
 * A site whose link has a cap. Mallory is its heavy user, Anna works normally there, and Ben is at the core.
 * A link counts the traffic of the last hour, so the tests that need room below the cap come first or get a new edge node.
 */
async function siteWith({ capKb = hourKb as number | null, isNew = false } = {}) {
  const core = shared.node
  const [mallory, anna, ben] = [await core.newPerson(), await core.newPerson(), await core.newPerson()]
  const channel = await core.newChannel([mallory, anna, ben])
  const { groups } = core.owner.api
  const group = isNew ? (await groups.create.mutate({ name: uniqueName('crew') })).id : crew
  await groups.addMembers.mutate({ id: group, members: [mallory.id, anna.id] })
  const edge = isNew ? await addEdge(core, { groups: [group], env }) : await shared.edge()
  const bound = (text: number | null) => limitLink(core, edge, { text })
  const refusals = async (budget: string) =>
    Number(new RegExp(`budget="${budget}"} (\\d+)`).exec(await edge.node.metrics(core.owner))?.[1])
  // This also looks up the owner's token, which is impossible once the quota for unauthenticated clients is exhausted.
  const earlier = { lineCalls: await refusals('lineCalls'), allLineHour: await refusals('allLineHour') }
  await bound(capKb)
  const [hers, annas, bens] = [
    await edge.node.connect(mallory),
    await edge.node.connect(anna),
    await core.connect(ben),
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
  const expectOthersGoOn = async (budget: keyof typeof earlier | null) => {
    // It may be `pending` before, when home is slow.
    await annas.say(channel, 'from the site')
    await (await core.connect(ben)).say(channel, 'from home')
    await annas.next('entry', ({ body }) => body === 'from home')
    await edge.node.api(anna.token).messages.post.mutate({ channel, text: 'by a call' })
    expect(edge.line.bytes - before).toBeLessThan(hourBytes / 2)
    if (budget) expect(await refusals(budget)).toBeGreaterThan(earlier[budget])
  }
  const isOverQuota = async () => (await refusals('lineCalls')) > earlier.lineCalls
  return {
    home: core,
    edge,
    mallory,
    ben,
    channel,
    hers,
    annas,
    bens,
    bound,
    call,
    isOverQuota,
    expectOthersGoOn,
  }
}

/** Whether an entry was stored, waits at the site, or was refused. */
const answerTo = (client: RawClient, id: string) =>
  eventually(`the answer to ${id}`, async () =>
    client.frames.find(
      (frame) => ['ack', 'pending', 'error'].includes(frame.t) && 'id' in frame && frame.id === id,
    ),
  ).then(({ t }) => t)

test('the calls of the pages for staff fit into a quota, and come from the core', async () => {
  const site = await siteWith()
  const { api } = await site.edge.node.signIn(ownerName)
  await Promise.all([
    ...[api.auth.me.query(), api.overview.status.query(), api.people.list.query({})],
    ...[api.channels.list.query({}), api.devices.list.query({}), api.notices.list.query()],
    ...[api.edges.list.query(), api.topology.get.query(), api.settings.get.query()],
  ])
  expect(await site.isOverQuota()).toBe(false)
})

test('regression: large calls of one member are refused, and she still sends urgent messages, reads and signs out; a raised cap lifts the refusal at once', async () => {
  const site = await siteWith()
  const { call, channel, hers, edge, mallory } = site
  const otherSession = await edge.node.signIn(mallory.name)
  const post = (length: number, { token } = mallory) =>
    call('/trpc/messages.post', { channel, text: noise(length) }, token)
  for (let i = 0; i < 6; i++) await post(900_000)
  const statuses = []
  for (let i = 0; i < 30 && statuses.at(-1) !== 429; i++) statuses.push(await post(20_000))
  await site.expectOthersGoOn('lineCalls')
  // A body that is refused may be cut.
  expect(new Set(statuses.filter(Boolean))).toEqual(new Set([200, 429]))
  await hers.say(channel, 'fire', { priority: 'urgent' })
  const api = edge.node.api(mallory.token)
  expect(await api.auth.me.query()).toBeTruthy()
  await api.auth.logout.mutate()

  await site.bound(2 * hourKb)
  await site.annas.say(channel, 'behind the bound')
  expect(await post(20_000, otherSession)).toBe(200)
})

test('regression: large answers, asked for 6 at a time as a browser does, do not use up the hour', {
  tags: 'full',
}, async () => {
  const site = await siteWith({ isNew: true })
  const { home: core, mallory, call } = site
  const archive = await core.newChannel([mallory])
  const atCore = await core.connect(mallory)
  for (let i = 0; i < 4; i++) await atCore.say(archive, 'a'.repeat(30_000))
  const page = () => call('/api/v1/messages.page', { channel: archive })
  for (let i = 0; i < 5; i++) await Promise.all(times(6, page))
  expect(await page()).toBe(429)
  await site.expectOthersGoOn('lineCalls')
})

test('regression: signing in again and again does not use up the hour', { tags: 'full' }, async () => {
  const site = await siteWith({ isNew: true })
  const { name } = site.mallory
  const input = { name, password: testPassword, padding: noise(7000) }
  const statuses = []
  for (let i = 0; i < 50 && statuses.at(-1) !== 429; i++)
    statuses.push(await site.call('/trpc/auth.login', input, null))
  await site.expectOthersGoOn('allLineHour')
  expect(new Set(statuses)).toEqual(new Set([200, 429]))
})

test.each([false, true])(
  "one member's messages wait beyond her quota in order, and other channels continue (outage: %s)",
  async (isCut) => {
    const site = await siteWith({ isNew: isCut })
    const { home: core, edge, mallory, hers, annas, ben } = site
    const channel = await core.newChannel([mallory, ben])
    await hers.next('channel', (frame) => frame.channel.id === channel)
    if (isCut) await cutLink(edge)
    // A short one would fit where a long one before it did not.
    const bodies = times(120, (i) => `m${i} ${noise(i % 2 === 0 ? 14_000 : 10)}`)
    for (const [i, body] of bodies.entries()) hers.send({ t: 'send', channel, id: `m${i}`, body })
    expect(await answerTo(hers, 'm119')).toBe('pending')
    if (isCut) {
      annas.send({ t: 'send', channel: site.channel, id: 'behind', body: 'behind all of hers' })
      await answerTo(annas, 'behind')
      edge.line.repair()
      await annas.next('ack', ({ id }) => id === 'behind')
    }
    await eventually('she is over her quota', site.isOverQuota)
    await site.expectOthersGoOn('lineCalls')

    await site.bound(null)
    await annas.say(site.channel, 'behind the bound')
    hers.send({ t: 'send', channel, id: 'last', body: 'm120 last' })
    await hers.next('ack', ({ id }) => id === 'last')
    const stored = (await bodiesAt(core, ben, channel)).map((each) => each.replace(/^\d+ /, ''))
    expect(stored).toEqual([...bodies, 'm120 last'])
  },
)

test('regression: many short edits do not each come back with the text of a long one', {
  tags: 'full',
}, async () => {
  const site = await siteWith({ isNew: true })
  const { hers, channel } = site
  const { seq } = await hers.say(channel, 'first')
  const edit = (id: string, body: string) => ({ t: 'edit', channel, id, seq, body })
  hers.send(...times(40, (i) => edit(`e${i}`, `${i}`)), edit('long', noise(32_700)))
  await hers.next('ack', ({ id }) => id === 'long')
  await site.expectOthersGoOn(null)
})

test("an exhausted quota raises alerts, and a program's alarms for an unreplicated channel pass it", async () => {
  const site = await siteWith({ capKb: null })
  const { home: core, ben, annas, call, bound } = site
  const { tokens, alerts } = core.owner.api
  const channel = await core.newChannel([ben])
  const { token } = await tokens.create.mutate({ name: 'ups', channels: [channel], can: ['post'] })
  const quotaAlerts = async () =>
    (await alerts.list.query()).alerts.flatMap(({ code }) => (code.startsWith('link-') ? code : [])).sort()
  await annas.say(site.channel, noise(30_000))
  await site.bens.say(site.channel, noise(30_000))
  await bound(20)
  await expect.poll(quotaAlerts).toEqual(['link-quota', 'link-quota:pier'])

  const hook = `/hooks/${channel}`
  const ack = { withinMs: 600_000, from: 'any' }
  const urgent: [string, object][] = [
    [`${hook}?ack=60m`, { text: `larger than the program's quota ${noise(10_000)}` }],
    ['/', { topic: channel, message: 'ntfy', priority: 5 }],
    ['/api/v1/messages.post', { channel, text: 'alarm', ack, alarmKey: 'mains' }],
    ['/trpc/messages.post', { channel, text: 'all-clear', allClear: true, alarmKey: 'mains' }],
  ]
  for (const [path, input] of urgent) expect(await call(path, input, token), path).toBe(200)
  expect(await call(hook, { text: 'routine' }, token)).toBe(503)
  expect(await call(`${hook}?ack=60m`, { text: 'large', padding: noise(300_000) }, token)).toBe(413)
  expect(await call(`${hook}?ack=60m`, { text: 'no token' }, null)).toBe(401)
  expect(await bodiesAt(core, ben, channel)).toHaveLength(urgent.length)

  await bound(null)
  await expect.poll(quotaAlerts).toEqual([])
})

test('a backfill stops at the hourly cap, urgent messages pass both ways, and it ends when the cap is removed', async () => {
  const site = await siteWith({ capKb: null })
  const { home: core, edge, mallory, ben, channel, hers, annas, bens, bound } = site
  const history = await core.newChannel([ben], 'open')
  for (let i = 0; i < 20; i++)
    await bens.say(history, noise(30_000), { priority: i === 18 ? 'urgent' : 'normal' })
  await bens.say(history, 'the last one')
  // The site has heard from the core since, so that urgent message is history.
  await annas.say(channel, 'later')
  const sentKb = async () =>
    ((await core.owner.api.edges.list.query()).find(({ id }) => id === edge.id)?.sent?.text ?? 0) / 1024
  const capKb = Math.ceil(await sentKb()) + 50
  await bound(capKb)
  await mallory.api.channels.join.mutate({ id: history })
  await eventually('the cap is reached', async () => (await sentKb()) >= capKb)
  await annas.say(channel, 'fire at the site', { priority: 'urgent' })
  await bens.say(channel, 'fire at the core', { priority: 'urgent' })
  await annas.next('entry', ({ body }) => body === 'fire at the core')
  expect((await bodiesAt(edge.node, mallory, history)).length).toBeLessThan(19)

  await bound(null)
  await hers.next('entry', ({ body }) => body === 'the last one')
  expect(await bodiesAt(edge.node, mallory, history)).toEqual(await bodiesAt(core, mallory, history))
})
