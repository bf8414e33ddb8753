import { expect, test } from 'vitest'
import { cutLink } from '../edge-harness.ts'
import { eventually, type Person, type TestNode } from '../harness.ts'
import { type NtfyEvent, Phone, visibleAfter } from '../pager-client.ts'
import { changeSettings, sharedFacility } from '../shared-facility.ts'

const shared = sharedFacility()
const ack = { withinMs: 20_000, from: 'all' } as const
type Post = Parameters<Person['api']['messages']['post']['mutate']>[0]

async function setUp(node: TestNode = shared.node) {
  const person = await node.newPerson()
  const channel = await node.newChannel([person])
  const post = (body: string, more: Partial<Post> = {}) =>
    node.owner.api.messages.post.mutate({ channel, text: body, ...more })
  await post('before the pager', { priority: 'urgent' })
  const pager = await person.api.pagers.add.mutate({ name: 'Phone' })
  await node.owner.api.devices.approve.mutate({ id: pager.id })
  return { node, person, channel, pager, post, phone: new Phone(node, pager) }
}

const texts = (events: NtfyEvent[]) => events.map(({ message }) => message)
const slow = { withinMs: 600_000, from: 'any' } as const
const titled =
  (pattern: RegExp) =>
  ({ title = '' }: NtfyEvent) =>
    pattern.test(title)

test('rings by the notification levels, and a poll returns the same events', async () => {
  const { node, person, channel, post, phone } = await setUp()
  const [welcome, ...older] = await phone.poll()
  expect(older).toEqual([])
  const [live, socket] = [await phone.stream(), await phone.socket()]
  const direct = await node.owner.api.channels.direct.mutate({ person: person.id })
  await post('ordinary')
  await post('high', { priority: 'high' })
  await post('not a member', { channel: await node.newChannel([]), priority: 'urgent' })
  await person.api.messages.post.mutate({ channel, text: 'own', priority: 'urgent' })
  const { seq } = await post('**urgent**', { priority: 'urgent', format: 'markdown' })
  await post(`@${person.name} mention`, { priority: 'high' })
  await post('direct', { channel: direct.id })
  await live.until('direct')
  await person.api.messages.post.mutate({ channel: direct.id, text: 'answer' })
  await post('é'.repeat(3000), { priority: 'urgent' })
  await Promise.all([live, socket].map((log) => log.until(({ message }) => message?.endsWith('é…') === true)))

  expect(live.rings.slice(0, 3)).toMatchObject([
    { message: 'urgent', priority: 5, click: `${node.url}/messages?id=${channel}&seq=${seq}` },
    { message: `@${person.name} mention`, priority: 4, title: expect.stringMatching(/ in #channel\d+$/) },
    { message: 'direct', priority: 3 },
  ])
  expect(socket.rings).toEqual(live.rings)
  expect(await phone.poll(welcome!.id)).toEqual(live.rings)
  expect(await phone.poll(live.rings[1]!.id)).toEqual(live.rings.slice(2))
  const resumed = await phone.stream(live.rings[2]!.id)
  await resumed.until(({ event }) => event === 'message')
  expect(resumed.rings).toEqual(live.rings.slice(3))

  const client = node.sdk(person)
  await client.perform({ t: 'prefer', channel, notify: 'none' })
  await post(`@${person.name} muted`)
  await post('urgent despite muting', { priority: 'urgent' })
  await live.until('urgent despite muting')
  expect(live.rings).toHaveLength(5)
})

test('an alarm repeats until its button is pressed; a replay, a forged token and a revoked pager change nothing', async () => {
  const { node, person, pager, post, phone } = await setUp()
  const live = await phone.stream()
  await post('Fire', { ack })
  const alarm = await live.until('Fire')
  const repeat = await live.until(({ title }) => title?.startsWith('Reminder') === true)
  const cleared = (event: NtfyEvent) =>
    live.until((each) => each.event === 'message_clear' && each.sequence_id === event.sequence_id)
  expect(repeat).toMatchObject({ message: 'Fire', priority: 5 })
  expect(repeat.sequence_id).not.toBe(alarm.sequence_id)
  await cleared(alarm)

  await post('Flood', { ack: { ...ack, withinMs: 600_000 } })
  const other = await live.until('Flood')
  const parts = (event: NtfyEvent) => event.actions![0]!.headers.Authorization!.split('.')
  const forged = parts(alarm).with(1, parts(other)[1]!).join('.')
  for (const headers of [{ Authorization: forged }, { Authorization: 'Bearer x' }, {}])
    expect(await phone.press(alarm, headers)).toMatchObject({ status: 401, code: 40101 })
  expect(await phone.press(repeat)).toEqual({ status: 200, success: true, duplicate: false })
  expect(await phone.press(alarm)).toEqual({ status: 200, success: true, duplicate: true })
  await cleared(live.rings.findLast(({ message }) => message === 'Fire')!)
  const [, ended, open] = await phone.poll()
  expect([ended?.priority, ended?.actions, open?.priority, open?.actions?.length]).toEqual([
    2,
    undefined,
    5,
    1,
  ])

  const socket = await phone.socket()
  await node.owner.api.devices.revoke.mutate({ id: pager.id })
  await eventually('both streams end', () => live.isClosed && socket.isClosed)
  expect(await phone.get('/TOPIC/json')).toMatchObject({ status: 403 })
  await expect(phone.socket()).rejects.toThrow('403')
  expect(await phone.press(other)).toMatchObject({ status: 401 })
  expect(await person.api.pagers.mine.query()).toEqual([])
})

test('each button in a storm covers exactly its texts, and the next alarms follow', async () => {
  const { node, person, channel, phone } = await setUp()
  const client = node.sdk(node.owner)
  await Promise.all(Array.from({ length: 100 }, (_, n) => client.send(channel, `Sensor ${n}`, { ack: slow })))
  const polled = await phone.poll()
  expect(polled.at(-1)).toMatchObject({
    title: 'More open alarms: 20',
    click: `${node.url}/messages?view=alarms`,
  })
  expect(
    new Set(
      texts(polled)
        .join()
        .match(/Sensor \d+/g),
    ).size,
  ).toBe(100)
  const live = await phone.stream()
  const pressed = new Set<NtfyEvent>()
  for (const seen: string[] = []; seen.length < 100;) {
    const next = await live.until((event) => event.actions !== undefined && !pressed.has(event))
    pressed.add(next)
    seen.push(...next.message!.match(/Sensor \d+/g)!)
    expect(await phone.press(next)).toMatchObject({ status: 200 })
    const { alarms } = await person.api.alarms.list.query({})
    expect(new Set([...seen, ...alarms.map(({ text }) => text)]).size).toBe(100)
    expect(alarms).toHaveLength(100 - seen.length)
  }
  expect(live.rings).toHaveLength(10)
})

test("a group's button acknowledges its unchanged alarms, and says how many", async () => {
  const { node, person, channel, phone } = await setUp()
  const client = node.sdk(node.owner)
  const sent = await Promise.all(
    Array.from({ length: 40 }, (_, n) => client.send(channel, `Sensor ${n}`, { ack: slow })),
  )
  const group = await (await phone.stream()).until(({ actions }) => actions?.[0].label.includes('these'))
  const numbers = group.message.match(/(?<=Sensor )\d+/g)
  await client.edit(channel, sent[Number(numbers[0])].seq, 'Ammonia')
  const { status, error } = await phone.press(group)
  expect(status).toBe(409)
  expect(error).toContain(`Acknowledged ${numbers.length - 1} of ${numbers.length} alarms.`)
  const { alarms } = await person.api.alarms.list.query({})
  expect(alarms).toHaveLength(41 - numbers.length)
  expect(alarms.map(({ text }) => text)).toContain('Ammonia')
})

test('changed text replaces an alarm and outdates its button; the taker is named, and a known repeat is silent', async () => {
  const { node, person, channel, post, phone } = await setUp()
  const live = await phone.stream()
  const keyed = { ack: slow, alarmKey: 'gate', occurrence: '1' }
  const { seq } = await post('Gate 4', keyed)
  const first = await live.until('Gate 4')
  await node.sdk(node.owner).perform({ t: 'edit', channel, seq, body: 'Gate 9' })
  await live.until('Gate 9')
  expect(await phone.press(first)).toMatchObject({ status: 409 })
  await live.until(titled(/^Reminder/))
  expect(texts(visibleAfter(live.events)).slice(1)).toEqual(['Gate 9'])
  live.close()
  await post('Gate 12', keyed)
  const resumed = await phone.stream(live.events.at(-1)!.id)
  expect(await phone.press(await resumed.until('Gate 12\n• Gate 9'))).toMatchObject({ status: 200 })
  const notice = await resumed.until(titled(new RegExp(`^Taken by ${person.name}`, 'i')))
  expect([notice.priority, notice.click]).toEqual([2, undefined])
  await post('Gate 12', keyed)
  await post('End', { priority: 'urgent' })
  await resumed.until('End')
  expect(texts([...live.rings, ...resumed.rings])).toEqual([
    'Gate 4',
    'Gate 9',
    'Gate 9',
    'Gate 12\n• Gate 9',
    'End',
  ])
})

test('a request for help rings the sender of a roll call, and can be withdrawn and repeated', async () => {
  const [sender, member] = [await setUp(), await setUp()]
  const channel = await shared.node.newChannel([sender.person, member.person])
  const [atSender, atMember] = [await sender.phone.stream(), await member.phone.stream()]
  await sender.person.api.messages.post.mutate({
    channel,
    text: 'Evacuate',
    ack: { ...slow, from: 'all', rollCall: true },
  })
  const call = await atMember.until('Evacuate')
  expect(call.actions?.map(({ label }) => label)).toEqual(['I am safe', 'I need help'])
  await member.phone.press(call, call.actions![1]!.headers)
  await atSender.until(titled(new RegExp(`^${member.person.name}.* needs help`, 'i')))
  await member.phone.press(call)
  await atSender.until(titled(/withdrawn/))
  await member.phone.press(call, call.actions![1]!.headers)
  await eventually('the second request rings', () => atSender.rings.length === 2)
})

test('a reply and a mention in an edit ring once, live and in a poll', async () => {
  const { node, person, channel, post, phone } = await setUp()
  const live = await phone.stream()
  const client = node.sdk(node.owner)
  const question = await person.api.messages.post.mutate({ channel, text: 'May I restart pump 2?' })
  const reply = await post('No', { reply: question.seq })
  await client.perform({ t: 'edit', channel, seq: reply.seq, body: 'No, wait' })
  const { seq } = await post('Check it')
  for (const body of [`@${person.name} check`, `@${person.name} check it`])
    await client.perform({ t: 'edit', channel, seq, body })
  await post('End', { priority: 'urgent' })
  await live.until('End')
  expect(texts(live.rings)).toEqual(['No', `@${person.name} check`, 'End'])
  expect((await phone.poll()).map(({ id }) => id)).toEqual(live.messages.map(({ id }) => id))
  const { mentions } = await person.api.messages.mentions.query({})
  expect(mentions.map((each) => each.seq)).toEqual([seq, reply.seq])
})

test('regression: a thread-only reply stays on the pager and unread until its thread is read', async () => {
  const { node, person, channel, post, phone } = await setUp()
  const [live, reader] = [await phone.stream(), node.sdk(person)]
  const question = await reader.send(channel, 'May I restart pump 2?')
  const reply = await post('No', { reply: question.seq, threadOnly: true })
  const { seq } = await post('@channel Lunch')
  await live.until('@channel Lunch')
  const chat = () => texts(visibleAfter(live.events)).slice(1)
  const unread = async () => (await person.api.messages.mentions.query({ unread: true })).mentions
  reader.markRead(channel, seq)
  await eventually('the channel is read', () => !chat().includes('@channel Lunch'))
  expect(await unread()).toMatchObject([{ body: 'No', unread: true }])
  expect(chat()).toEqual(['No'])
  await reader.perform({ t: 'prefer', channel, threadRead: reply.seq })
  await eventually('the reply is cleared', () => chat().length === 0)
  expect(await unread()).toEqual([])
})

test('the edit of an urgent message rings, live and in a poll', async () => {
  const { node, channel, post, phone } = await setUp()
  const live = await phone.stream()
  const { seq } = await post('Use gate 1', { priority: 'urgent' })
  const { id } = await live.until('Use gate 1')
  await node.sdk(node.owner).perform({ t: 'edit', channel, seq, body: 'Use gate 7' })
  const updated = { title: expect.stringMatching(/^Updated: /), message: 'Use gate 7', priority: 5 }
  expect([await live.until('Use gate 7'), ...(await phone.poll(id))]).toMatchObject([updated, updated])
})

test('another node limits and clears the chat on a phone; an alarm taken at a site does not ring at the core', async () => {
  const { node, person, channel, pager, post, phone } = await setUp()
  const edge = await shared.edge()
  const atSite = new Phone(edge.node, pager)
  const first = await atSite.stream()
  for (let n = 0; n < 8; n++) await post(`@channel ${n}`)
  const { id } = await first.until('@channel 7')
  first.close()
  const live = await phone.stream(id)
  const { seq } = await post('@channel 8')
  await live.until('@channel 8')
  const chat = () => texts(visibleAfter([...first.events, ...live.events])).slice(1)
  expect(chat()).toEqual(['@channel 6', '@channel 7', '@channel 8'])
  const reader = node.sdk(person)
  await reader.send(channel, 'Seen')
  reader.markRead(channel, seq)
  await eventually('read messages are cleared', () => chat().length === 0)

  const [site, client] = [await atSite.stream(), edge.node.sdk(node.owner)]
  await client.send(channel, 'Gas leak', { alarmKey: 'gas', ack: slow })
  await atSite.press(await site.until('Gas leak'))
  await live.until(({ title = '' }) => title.startsWith('Taken'))
  await cutLink(edge)
  const stored = ['Taken', 'Open'].map((text) => client.send(channel, text, { ack: slow }))
  await atSite.press(await site.until('Taken'))
  stored.push(client.send(channel, 'Stay out', { alarmKey: 'gas', allClear: true }))
  await site.until('Stay out')
  edge.line.repair()
  await Promise.all(stored)
  expect([await live.until('Taken'), await live.until('Open')]).toMatchObject([
    { priority: 2 },
    { priority: 5 },
  ])
  await live.until('Stay out')
})

test('a test rings, a fifth stream replaces the oldest, and the policy leaves the text out', async () => {
  const { node, person, pager, post, phone } = await setUp()
  const oldest = await phone.stream()
  const [live] = await Promise.all([1, 2, 3, 4].map(() => phone.stream()))
  await eventually('the oldest stream ends', () => oldest.isClosed)
  await person.api.pagers.test.mutate({ id: pager.id })
  await live!.until(({ title }) => title === 'Test alarm')

  await changeSettings(node, { pagerText: false, pagerAckWithoutText: true })
  await post('Secret', { ack })
  await live!.until(({ title }) => title === 'Reminder: Alarm')
  expect(JSON.stringify([live!.events, await phone.poll()])).not.toMatch(/Secret|olga|#channel/i)
  expect(live!.rings.at(-1)?.actions).toHaveLength(1)
  const withoutText = live!.rings.at(-1)!
  await post('Evacuate', { ack: { ...slow, from: 'all', rollCall: true } })
  const call = await live!.until(titled(/^Roll call/))
  await changeSettings(node, { pagerAckWithoutText: false })
  for (const event of [withoutText, call])
    expect(await phone.press(event)).toMatchObject({ status: 403, error: expect.stringContaining('policy') })
  expect(await phone.press(call, call.actions![1]!.headers)).toMatchObject({ status: 200 })
  await live!.until(({ title, actions }) => title === 'Reminder: Alarm' && actions === undefined)
})

test('an all-clear reaches the taker, a roll call and an absent pager, silently unless it is urgent', async () => {
  const { node, person, channel, post, phone } = await setUp()
  const [welcome] = await phone.poll()
  const live = await phone.stream()
  const client = node.sdk(person)
  await client.perform({ t: 'prefer', channel, notify: 'none' })
  await post('Gas', { ack: slow, alarmKey: 'gas' })
  await phone.press(await live.until('Gas'))
  await post('Do not enter before 06:00', { alarmKey: 'gas', allClear: true })
  await post('Evacuate', { ack: { ...slow, from: 'all', rollCall: true }, alarmKey: 'fire' })
  await phone.press(await live.until('Evacuate'))
  await post('Return by gate 2', { alarmKey: 'fire', allClear: true, priority: 'urgent' })
  for (const log of [live, await phone.stream(welcome!.id)]) {
    const title = expect.stringMatching(/^All clear: /)
    expect([await log.until('Do not enter before 06:00'), await log.until('Return by gate 2')]).toMatchObject(
      [
        { title, priority: 2 },
        { title, priority: 5 },
      ],
    )
  }
})

test('an all-clear with a mention, or in a direct conversation, rings', async () => {
  const { node, person, post, phone } = await setUp()
  const live = await phone.stream()
  const direct = await node.owner.api.channels.direct.mutate({ person: person.id })
  await post(`@${person.name} check hall 2`, { alarmKey: 'gas', allClear: true })
  await post('Pump runs', { channel: direct.id, alarmKey: 'pump', allClear: true })
  await live.until('Pump runs')
  for (const events of [live.rings, await phone.poll()])
    expect(events.slice(-2).map(({ priority }) => priority)).toEqual([3, 3])
})

test('an escalation target outside the channel is told of an all-clear without its text', async () => {
  const [{ node, channel, post }, target] = [await setUp(), await setUp()]
  await node.owner.api.alarmPolicy.set.mutate({ channel, steps: [{ people: [target.person.id] }] })
  const live = await target.phone.stream()
  await post('Gas', { ack: { ...slow, withinMs: 1000 }, alarmKey: 'gas' })
  await live.until(({ actions }) => actions !== undefined)
  await post('Do not enter', { alarmKey: 'gas', allClear: true })
  expect((await live.until(titled(/^All clear/))).message).toContain('may contain instructions')
  expect(JSON.stringify([live.events, await target.phone.poll()])).not.toContain('Do not enter')
})

test("a site rings during an outage, only once, and resumes with the core's older messages", async () => {
  const { node, person, channel, pager, post } = await setUp()
  const edge = await shared.edge()
  const phone = new Phone(edge.node, pager)
  const [live, away] = [await phone.stream(), await phone.stream()]
  const client = edge.node.sdk(node.owner)
  await client.send(channel, 'before the outage', { priority: 'urgent' })
  await live.until('before the outage')

  await cutLink(edge)
  await post('at the core', { priority: 'urgent' })
  const stored = client.send(channel, 'at the site', { ack: { ...ack, withinMs: 600_000 } })
  const alarm = await away.until('at the site')
  away.close()
  expect((await phone.poll()).at(-1)).toEqual({ ...alarm, sequence_id: alarm.id })
  expect(await phone.press(alarm)).toMatchObject({ status: 200, duplicate: false })
  expect(await phone.press(alarm)).toMatchObject({ status: 200, duplicate: true })
  await live.until(({ event }) => event === 'message_clear')

  edge.line.repair()
  await stored
  await eventually('the core has the alarm', async () =>
    texts(await new Phone(node, pager).poll()).includes('at the site'),
  )
  await post('after the outage', { priority: 'urgent' })
  await live.until('after the outage')
  expect(texts(live.rings)).toEqual(['before the outage', 'at the site', 'at the core', 'after the outage'])
  expect(texts(await phone.poll(alarm.id))).toEqual(['at the core', 'after the outage'])
  const atCore = new Phone(node, pager)
  expect((await atCore.poll()).map(({ id }) => id)).toContain(alarm.id)
  await eventually('the core has the acknowledgement', async () => {
    const { alarms } = await person.api.alarms.list.query({})
    return alarms.every(({ mine }) => mine !== 'waiting')
  })
  expect(await atCore.press(alarm)).toMatchObject({ status: 200, duplicate: true })
})

test('after an outage, a pager at the site rings for a cleared alarm, but not for one that has ended', async () => {
  const { node, channel, pager, post } = await setUp()
  const edge = await shared.edge()
  const live = await new Phone(edge.node, pager).stream()
  await post('before the outage', { priority: 'urgent' })
  await live.until('before the outage')
  await cutLink(edge)
  const { seq } = await post('Test', { ack })
  await node.sdk(node.owner).perform({ t: 'cancelAlarm', channel, seq })
  await post('Pump', { ack, alarmKey: 'pump' })
  await post('Pump runs', { allClear: true, alarmKey: 'pump' })
  await post('Fire', { ack })
  edge.line.repair()
  const [ended, cleared, open] = [
    await live.until('Test'),
    await live.until('Pump'),
    await live.until('Fire'),
  ]
  expect([ended.priority, ended.actions, cleared.priority, open.priority]).toEqual([2, undefined, 5, 5])
  expect(cleared.title).toContain('Cleared alarm from')
})
