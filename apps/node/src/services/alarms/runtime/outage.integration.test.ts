import { expect, test } from 'vitest'
import { cutLink, type TestEdge } from '../../../../test/edge-harness.ts'
import type { Person, TestNode } from '../../../../test/harness.ts'
import { Phone } from '../../../../test/pager-client.ts'
import { nextId, type RawClient } from '../../../../test/raw-client.ts'
import { settled } from '../../../../test/settled.ts'
import { sharedFacility, uniqueName } from '../../../../test/shared-facility.ts'
import { escalatingChannel, messageCounts, nextAlarm, nextRing, perform } from './runtime-fixture.ts'

const shared = sharedFacility()
const openAt = async ({ node }: TestEdge, { token }: Person) =>
  (await node.api(token).alarms.list.query()).alarms

test('a site repeats and escalates during an outage, and each step is stored once afterwards', async () => {
  const core = shared.node
  const { anna, chief, channel, targets } = await escalatingChannel(core)
  const edge = await shared.edge()
  const [atAnna, atChief] = [await edge.node.connect(anna), await edge.node.connect(chief)]
  const ack = { withinMs: 3000, from: 'any' } as const
  await core.owner.api.messages.post.mutate({ channel, text: 'Crane 1 overload', ack })
  const alarm = await nextAlarm(atAnna, ({ text }) => text === 'Crane 1 overload')
  const logLength = edge.node.log.length
  edge.line.hold()

  expect(await nextRing(atAnna)).toMatchObject({ id: alarm.id, remainingMs: 0 })
  for (const target of targets)
    expect(await nextAlarm(atChief, (each) => each.channel === target)).toMatchObject({ mine: 'waiting' })
  await expect.poll(() => messageCounts(core, chief, targets)).toEqual([1, 1])
  perform(atAnna, 'acknowledge', alarm)
  await nextAlarm(atAnna, ({ mine, closed }) => mine === 'acknowledged' && closed !== null)
  expect(await openAt(edge, chief)).toEqual([])

  edge.line.repair()
  await settled(core, edge.node)
  expect(await messageCounts(core, chief, targets)).toEqual([1, 1])
  for (const { api } of [anna, chief]) expect((await api.alarms.list.query()).alarms).toEqual([])
  expect(edge.node.log.slice(logLength)).not.toContain('rejected')
})

test('alarms are raised, escalated and answered wholly during an outage, across a restart of the edge node', async () => {
  const core = shared.node
  const { anna, ben, chief, channel, targets } = await escalatingChannel(core)
  const edge = await shared.edge()
  const [sender, recipient] = [await edge.node.connect(anna), await edge.node.connect(ben)]
  await edge.node.connect(chief)
  await cutLink(edge)
  const send = (body: string, fields: object) =>
    sender.send({ t: 'send', channel, id: nextId(), body, ...fields })
  const ack = { withinMs: 3_600_000, from: 'any' }
  send('Door open', { ack, alarmKey: 'door' })
  send('Door still open', { ack, alarmKey: 'door' })
  expect(await nextAlarm(sender, ({ grouped }) => grouped === 1)).toMatchObject({
    seq: 0,
    text: 'Door still open',
  })
  send('Door closed', { alarmKey: 'door', allClear: true })
  await nextAlarm(recipient, ({ closed }) => closed?.reason === 'all-clear')
  send('False alarm', { ack })
  const mistake = await nextAlarm(sender, ({ text }) => text === 'False alarm')
  perform(sender, 'remind', mistake)
  expect(await nextRing(recipient, 'False alarm')).toMatchObject({ id: mistake.id })
  perform(sender, 'cancelAlarm', mistake)
  await nextAlarm(recipient, ({ closed }) => closed?.reason === 'cancelled')
  send('Gas leak', { ack: { ...ack, withinMs: 2000 } })
  await nextAlarm(recipient, ({ text }) => text === 'Gas leak')

  await edge.node.restart()
  await expect.poll(() => openAt(edge, chief)).toHaveLength(2)
  expect(await openAt(edge, ben)).toMatchObject([{ text: 'Gas leak', seq: 0, step: 2, remainingMs: 0 }])
  const returned = await edge.node.connect(ben)
  const leak = await nextRing(returned, 'Gas leak')
  perform(returned, 'acknowledge', leak)
  await nextAlarm(returned, ({ closed }) => closed?.reason === 'acknowledged')
  const { recipients } = await edge.node
    .api(anna.token)
    .alarms.recipients.query({ channel, from: leak.from, id: leak.id })
  expect(recipients.filter(({ acknowledged }) => acknowledged)).toMatchObject([{ personId: ben.id }])

  edge.line.repair()
  await settled(core, edge.node)
  expect(await messageCounts(core, chief, targets)).toEqual([1, 1])
  expect((await ben.api.alarms.list.query({ channel, state: 'all' })).alarms).toMatchObject([
    { text: 'Gas leak', step: 2, takenBy: { person: ben.id }, closed: { reason: 'acknowledged' } },
    { text: 'False alarm', closed: { reason: 'cancelled' } },
    { text: 'Door still open', grouped: 1, closed: { reason: 'all-clear' } },
  ])
  for (const person of [ben, chief]) await expect.poll(() => openAt(edge, person)).toEqual([])
})

test('escalations from both sides of an outage follow a correction and a deletion, on every read path', async () => {
  const core = shared.node
  const { anna, chief, channel, targets } = await escalatingChannel(core)
  const edge = await shared.edge()
  const [sender, atCore, atSite] = [
    await core.connect(anna),
    await core.connect(chief),
    await edge.node.connect(chief),
  ]
  const [wrong, right] = [uniqueName('wrongdose'), uniqueName('rightdose')]
  const { seq } = await anna.api.messages.post.mutate({
    channel,
    text: wrong,
    ack: { withinMs: 2000, from: 'any' },
  })
  await settled(core, edge.node)
  edge.line.hold()
  const copy = await nextAlarm(atSite, (each) => each.channel === targets[1])
  const shownAt = async (node: TestNode) => {
    const [api, client] = [node.api(chief.token), node === core ? atCore : atSite]
    const hits = async (query: string) => (await api.messages.search.query({ text: query })).hits
    const pages = await Promise.all(targets.map((target) => client.history(target)))
    const lists = await Promise.all(
      targets.map((target) => api.alarms.list.query({ channel: target, state: 'all' })),
    )
    return JSON.stringify([
      pages,
      lists,
      await hits(wrong),
      await hits(right),
      await api.alarms.faults.query({}),
    ])
  }
  sender.send({ t: 'edit', channel, id: nextId(), seq, body: right })
  await expect.poll(() => shownAt(core)).toContain(right)

  edge.line.repair()
  await settled(core, edge.node)
  for (const node of [core, edge.node]) {
    await expect.poll(() => shownAt(node)).not.toContain(wrong)
    expect(await shownAt(node)).toContain(`Corrected: ${right}`)
  }
  await nextAlarm(atSite, ({ id, text }) => id === copy.id && text.startsWith(`Corrected: ${right}`))
  await expect.poll(() => openAt(edge, chief)).toMatchObject([{ mine: 'waiting' }, { mine: 'waiting' }])

  const { channel: target, seq: replaced } = (
    await chief.api.alarms.list.query({ channel: targets[0], state: 'all' })
  ).alarms.at(-1)
  const id = nextId()
  atSite.send({ t: 'delete', channel: target, id, seq: replaced })
  await atSite.next('entry', (entry) => entry.id === id)
  sender.send({ t: 'delete', channel, id: nextId(), seq })
  for (const node of [core, edge.node]) await expect.poll(() => shownAt(node)).not.toContain(right)
  expect(await openAt(edge, chief)).toEqual([])
})

test('escalations end with a deletion or correction at the site, even if the core then refuses their alarms', async () => {
  const core = shared.node
  const { anna, ben, chief, channel, targets } = await escalatingChannel(core)
  const { api } = core.owner
  await api.alarmPolicy.set.mutate({ channel, steps: [{ channels: targets.slice(0, 1) }] })
  const pager = await chief.api.pagers.add.mutate({ name: 'Phone' })
  await api.devices.approve.mutate({ id: pager.id })
  const edge = await shared.edge()
  const [atAnna, atBen, atChief] = [
    await edge.node.connect(anna),
    await edge.node.connect(ben),
    await edge.node.connect(chief),
  ]
  const live = await new Phone(edge.node, pager).stream()
  const ack = { withinMs: 3_600_000, from: 'any' } as const
  const { seq } = await ben.api.messages.post.mutate({ channel, text: 'Stored mistake', ack })
  await settled(core, edge.node)
  await cutLink(edge)
  const escalated = async (client: RawClient, body: string) => {
    const alarm = await nextAlarm(client, ({ text }) => text === body)
    perform(client, 'escalateAlarm', alarm)
    await live.until(({ message }) => message?.startsWith(body) === true)
    return alarm
  }
  const queued = (body: string) => {
    atAnna.send({ t: 'send', channel, id: nextId(), body, ack })
    return escalated(atAnna, body)
  }
  const ringingAt = async (node: TestNode) =>
    (await node.api(chief.token).alarms.list.query()).alarms.map(({ text }) => text.split('\n')[0])
  await escalated(atBen, 'Stored mistake')
  const [withdrawn, { from, id }] = [await queued('Queued mistake'), await queued('Dose mistake')]
  const earlierEvents = live.events.length
  perform(atAnna, 'delete', withdrawn)
  atBen.send({ t: 'delete', channel, id: nextId(), seq })
  await expect.poll(() => ringingAt(edge.node)).toEqual(['Dose mistake'])
  atAnna.send({ t: 'edit', channel, id: nextId(), seq: 0, queued: { from, id }, body: 'Real alarm' })
  await nextAlarm(
    atChief,
    ({ text, channel: target }) => target === targets[0] && text.includes('Real alarm'),
  )
  await live.until(({ message }) => message?.includes('Real alarm') === true)
  expect(await ringingAt(edge.node)).toEqual(['Real alarm'])
  const rings = live.events.slice(earlierEvents).filter(({ priority = 0 }) => priority >= 4)
  expect(JSON.stringify(rings)).not.toMatch(/(Stored|Queued) mistake/)

  for (const person of [anna, ben]) await api.people.erase.mutate({ id: person.id })
  edge.line.repair()
  await settled(core, edge.node)
  for (const node of [core, edge.node]) {
    await expect.poll(() => ringingAt(node)).toEqual(['Real alarm'])
    const history = await (await node.connect(chief)).history(targets[0])
    expect(JSON.stringify(history)).not.toContain('mistake')
  }
})

test('a grouped alarm and its queued escalation outlast the deletion of its first message at the site', async () => {
  const core = shared.node
  const { anna, chief, channel, targets } = await escalatingChannel(core)
  await core.owner.api.alarmPolicy.set.mutate({ channel, steps: [{ channels: targets.slice(0, 1) }] })
  const edge = await shared.edge()
  const [atAnna, atChief] = [await edge.node.connect(anna), await edge.node.connect(chief)]
  const fields = { channel, ack: { withinMs: 3_600_000, from: 'any' }, alarmKey: 'gas' } as const
  const { seq } = await anna.api.messages.post.mutate({ ...fields, text: 'Sensor test' })
  await settled(core, edge.node)
  await cutLink(edge)
  atAnna.send({ t: 'send', ...fields, id: nextId(), body: 'Evacuate' })
  perform(atAnna, 'escalateAlarm', await nextAlarm(atAnna, ({ text }) => text === 'Evacuate'))
  const copy = await nextAlarm(atChief, ({ text }) => text.startsWith('Evacuate'))
  const id = nextId()
  atAnna.send({ t: 'delete', channel, id, seq })
  await atAnna.next('pending', (frame) => JSON.stringify(frame).includes(id))
  expect(await openAt(edge, chief)).toMatchObject([{ id: copy.id }])

  edge.line.repair()
  await settled(core, edge.node)
  const { alarms } = await chief.api.alarms.list.query()
  expect(alarms).toMatchObject([{ id: copy.id, text: expect.stringMatching(/^Evacuate\n/) }])
  expect(alarms[0].text).not.toContain('Sensor test')
  perform(atChief, 'acknowledge', alarms[0])
  await nextAlarm(atAnna, ({ text, state }) => text === 'Evacuate' && state === 'taken')
})

test('an alarm rings again at the site if the author of its queued acknowledgement has lost access', async () => {
  const core = shared.node
  const [suspended, removed, other] = [await core.newPerson(), await core.newPerson(), await core.newPerson()]
  const channel = await core.newChannel([suspended, removed, other])
  const edge = await shared.edge()
  const { api } = core.owner
  await edge.node.connect(other)
  const takers = []
  for (const person of [suspended, removed]) {
    const client = await edge.node.connect(person)
    await api.messages.post.mutate({
      channel,
      text: person.id,
      priority: 'urgent',
      ack: { withinMs: 25_000, from: 'any' },
    })
    takers.push({ client, alarm: await nextAlarm(client, ({ text }) => text === person.id) })
  }
  await cutLink(edge)
  for (const { client, alarm } of takers) perform(client, 'acknowledge', alarm)
  await expect.poll(() => openAt(edge, other)).toEqual([])
  await api.people.suspend.mutate({ id: suspended.id })
  await api.channels.removeMembers.mutate({ id: channel, members: [removed.id] })

  // A new connection has no rings from before the acknowledgements.
  const watcher = await edge.node.connect(other)
  edge.line.repair()
  for (const { alarm } of takers) {
    await watcher.next('alarm', (frame) => frame.ring === true && frame.alarm.id === alarm.id)
    perform(watcher, 'acknowledge', alarm)
  }
  await expect
    .poll(async () =>
      (await other.api.alarms.list.query({ channel, state: 'all' })).alarms.map(
        ({ takenBy }) => takenBy?.person,
      ),
    )
    .toEqual([other.id, other.id])
})

test('a pager hands back and escalates, and a leader marks a person as safe, during an outage', async () => {
  const core = shared.node
  const { anna, ben, chief, channel, targets } = await escalatingChannel(core)
  const { api } = core.owner
  await api.channels.setMemberRole.mutate({ id: channel, person: ben.id, role: 'manager' })
  await api.alarmPolicy.set.mutate({ channel, steps: [{ channels: targets.slice(0, 1) }] })
  const pager = await anna.api.pagers.add.mutate({ name: 'Phone' })
  await api.devices.approve.mutate({ id: pager.id })
  const edge = await shared.edge()
  const phone = new Phone(edge.node, pager)
  const [live, atBen, atChief] = [
    await phone.stream(),
    await edge.node.connect(ben),
    await edge.node.connect(chief),
  ]
  const ack = { withinMs: 3_600_000, from: 'any' } as const
  await api.messages.post.mutate({ channel, text: 'Crane stuck', ack, alarmKey: 'crane' })
  const { seq } = await api.messages.post.mutate({
    channel,
    text: 'Muster',
    ack: { ...ack, from: 'all', rollCall: true },
  })
  const ring = await live.until('Crane stuck')
  await live.until('Muster')
  const logLength = edge.node.log.length
  await cutLink(edge)

  await phone.press(ring)
  await phone.pressButton(
    await live.until(({ title }) => title?.startsWith('Taken by') === true),
    'Hand back',
  )
  await nextAlarm(atBen, ({ handedBackBy }) => handedBackBy?.person === anna.id)
  await phone.pressButton(ring, 'Escalate now')
  await nextAlarm(atChief, ({ step }) => step === 1)
  for (const [person, remove] of [
    [ben.id, false],
    [anna.id, false],
    [ben.id, true],
  ])
    atBen.send({ t: 'markSafe', channel, id: nextId(), seq, person, remove })
  const markers = async ({ alarms }: Person['api']) =>
    (await alarms.recipients.query({ channel, seq })).recipients.flatMap(
      ({ personId, acknowledged, seenSafeBy }) => (acknowledged ? [[personId, seenSafeBy]] : []),
    )
  await expect.poll(() => markers(edge.node.api(ben.token))).toEqual([[anna.id, ben.name]])

  edge.line.repair()
  await settled(core, edge.node)
  for (const each of [ben.api, edge.node.api(ben.token)]) {
    expect(await markers(each)).toEqual([[anna.id, ben.name]])
    expect((await each.alarms.list.query({ channel })).alarms.at(-1)).toMatchObject({
      ...{ state: 'ringing', step: 1 },
      ...{ handedBackBy: { person: anna.id }, escalatedBy: { person: anna.id } },
    })
  }
  expect(await messageCounts(core, chief, targets)).toEqual([1, 0])
  expect(edge.node.log.slice(logLength)).not.toContain('rejected')
})
