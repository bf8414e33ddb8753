import { expect, test } from 'vitest'
import { cutLink } from '../../../../../test/edge-harness.ts'
import { nextId } from '../../../../../test/raw-client.ts'
import { sharedFacility, uniqueName } from '../../../../../test/shared-facility.ts'
import { messageCounts, nextAlarm, nextRing, perform } from '../runtime-fixture.ts'

const shared = sharedFacility()
const ack = { withinMs: 3_600_000, from: 'any' }

async function team(core) {
  const [anna, ben] = [await core.newPerson(), await core.newPerson()]
  const channel = await core.newChannel([anna, ben])
  const { id: role } = await core.owner.api.duty.create.mutate({
    name: `Duty ${anna.name}`,
    channel,
    timeZone: 'Europe/Berlin',
  })
  const send = (client, frame, answer = 'ack') => {
    const id = nextId()
    client.send({ channel, id, ...frame })
    return client.next(answer, (each) => each.id === (frame.id ?? id))
  }
  return { anna, ben, channel, role, send }
}

test('an alarm follows the holder, rings everyone at its deadline, and escalates to a role repeatedly', async () => {
  const core = shared.node
  const { api } = core.owner
  const { anna, ben, channel, role, send } = await team(core)
  const chiefs = await team(core)
  const [atAnna, atBen, atChief] = await Promise.all(
    [anna, ben, chiefs.anna].map((each) => core.connect(each)),
  )
  await chiefs.send(atChief, { t: 'takeDuty', role: chiefs.role })
  await send(atAnna, { t: 'takeDuty', role, id: 'first' })
  await api.messages.post.mutate({ channel, text: `@duty-${anna.name} pump`, ack, alarmKey: 'pump' })
  expect((await atBen.next('entry', ({ data }) => data?.ack)).data.mentions.people).toEqual([anna.id])
  expect(await nextAlarm(atBen, () => true)).toMatchObject({ standby: true, mine: 'waiting' })
  expect(await nextAlarm(atAnna, () => true)).not.toHaveProperty('standby')

  await send(atBen, { t: 'takeDuty', role })
  expect(await nextRing(atBen)).not.toHaveProperty('standby')
  await nextAlarm(atAnna, ({ onDuty, standby }) => onDuty.length === 2 && !standby)
  await api.messages.post.mutate({ channel, text: 'no mention', ack, alarmKey: 'pump' })
  await nextAlarm(atAnna, ({ standby }) => standby)
  await send(atAnna, { t: 'takeDuty', role, id: 'first' })
  expect((await chiefs.ben.api.duty.list.query()).roles.find(({ id }) => id === role)).toMatchObject({
    people: [ben.name],
    channel: null,
  })

  const policy = await api.alarmPolicy.set.mutate({
    channel,
    steps: [{ roles: [chiefs.role] }],
    repeat: { times: 1, afterMs: 1000 },
  })
  expect(policy.steps[0].targets).toMatchObject([{ kind: 'role', id: chiefs.role }])
  await api.messages.post.mutate({
    channel,
    text: 'worse',
    ack: { ...ack, withinMs: 1000 },
    alarmKey: 'pump',
  })
  expect(await nextRing(atAnna)).toMatchObject({ text: 'worse', remainingMs: 0 })
  expect((await nextAlarm(atChief, ({ step }) => step === 1)).onDuty).toHaveLength(1)
  expect((await nextAlarm(atChief, ({ step }) => step === 2)).onDuty).toBeUndefined()
  expect(await messageCounts(core, chiefs.ben, [chiefs.channel])).toEqual([2])
  const [repeat, replaced] = (await chiefs.ben.api.alarms.list.query({ state: 'all' })).alarms
  expect([repeat.closed, replaced.closed.reason]).toEqual([null, 'cancelled'])
  perform(atChief, 'acknowledge', replaced)
  await nextAlarm(atAnna, ({ takenBy }) => takenBy?.person === chiefs.anna.id)
})

test('an alarm shows who has answered for each role, and its timeline shows a delay', async () => {
  const core = shared.node
  const { api } = core.owner
  const { anna, ben, channel, role, send } = await team(core)
  const second = await api.duty.create.mutate({ name: `Duty ${ben.name}`, channel, timeZone: 'UTC' })
  const [atAnna, atBen] = await Promise.all([anna, ben].map((each) => core.connect(each)))
  await send(atAnna, { t: 'takeDuty', role })
  await send(atBen, { t: 'takeDuty', role: second.id })
  await api.messages.post.mutate({ channel, text: 'Arrest', ack: { ...ack, from: 'all', eachRole: true } })
  perform(atAnna, 'acknowledge', await nextAlarm(atAnna, () => true))
  const waiting = await nextAlarm(atBen, ({ roles }) => roles[0].answeredBy !== null)
  expect(waiting).toMatchObject({
    closed: null,
    roles: [{ name: `Duty ${anna.name}` }, { answeredBy: null }],
  })
  perform(atBen, 'acknowledge', waiting)
  await nextAlarm(atAnna, ({ closed }) => closed?.reason === 'acknowledged')

  const { seq } = await send(atBen, { t: 'send', body: 'Door', ack, fault: { delayMs: 3_600_000 } })
  const delayed = await nextAlarm(atAnna, (alarm) => alarm.seq === seq)
  expect(delayed).toMatchObject({ standby: true, silencedUntil: delayed.at + 3_600_000 })
  await expect
    .poll(async () => (await api.alarms.timeline.query({ channel, seq })).events)
    .toContainEqual(expect.objectContaining({ event: 'silenced', reason: 'delay' }))
})

test('a silence ends with a ring for the faults that are still active', async () => {
  const core = shared.node
  const { anna, channel, send } = await team(core)
  const { program, token } = await core.owner.api.tokens.create.mutate({
    name: uniqueName('pump'),
    channels: [channel],
    can: ['post'],
  })
  const post = (text, fields) =>
    core.api(token).messages.post.mutate({ channel, text, alarmKey: text, ...fields })
  const [atOwner, atAnna] = [await core.connect(core.owner), await core.connect(anna)]
  const silence = { t: 'silence', id: 's', source: program.id, forMs: 3_600_000, reason: 'Seal change' }
  const waiting = async () =>
    (await anna.api.alarms.list.query({ waiting: true })).alarms.map(({ text }) => text).sort()
  await post('earlier', { ack })
  expect(await send(atAnna, silence, 'error')).toMatchObject({ code: 'forbidden' })
  await send(atOwner, silence)
  await post('urgent', { priority: 'urgent' })
  await post('fixed', { ack })
  await post('fixed', { allClear: true })
  const { seq } = await post('taken', { ack })
  await send(atAnna, { t: 'acknowledge', seq })
  expect(await send(atOwner, { t: 'reopenAlarm', seq }, 'error')).toMatchObject({ code: 'forbidden' })
  expect((await atAnna.next('entry', (each) => each.seq === seq)).data.silenced).toBe(true)
  expect(await waiting()).toEqual([])
  expect((await anna.api.silences.list.query()).silences).toMatchObject([
    { reason: 'Seal change', openAlarms: 2, canEnd: false },
  ])

  await send(atOwner, { t: 'endSilence', silence: 's' })
  await nextRing(atAnna)
  await expect.poll(waiting).toEqual(['earlier', 'taken', 'urgent'])
  expect((await anna.api.alarms.report.query({})).total).toMatchObject({
    alarms: 4,
    acknowledged: 1,
    ackMedianMs: null,
  })
})

test('a site takes a role, silences a key and rings again during an outage, and the core agrees afterwards', async () => {
  const core = shared.node
  const { anna, ben, channel, role, send } = await team(core)
  await core.owner.api.alarmPolicy.set.mutate({ channel, clearWithinMs: 1000 })
  const edge = await shared.edge()
  const [atOwner, atAnna, atBen] = await Promise.all(
    [core.owner, anna, ben].map((each) => edge.node.connect(each)),
  )
  const site = edge.node.api(ben.token)
  await cutLink(edge)
  await send(await core.connect(ben), { t: 'takeDuty', role })
  await send(atOwner, { t: 'silence', key: 'door', forMs: 3_600_000, reason: 'Painting' }, 'pending')
  await send(atOwner, { t: 'send', body: 'Door', ack, alarmKey: 'door' }, 'pending')
  expect(await nextAlarm(atAnna, () => true)).toMatchObject({ text: 'Door', standby: true })
  await send(atAnna, { t: 'takeDuty', role }, 'pending')
  await send(atOwner, { t: 'send', body: 'Gas', ack }, 'pending')
  const gas = await nextAlarm(atBen, ({ text }) => text === 'Gas')
  expect(gas.standby).toBe(true)
  perform(atAnna, 'acknowledge', gas)
  expect(await nextRing(atAnna)).toMatchObject({ text: 'Gas', reopened: true, takenBy: null, canClear: true })
  perform(atAnna, 'clearAlarm', gas)
  await nextAlarm(atBen, ({ closed }) => closed?.reason === 'all-clear')

  await edge.node.restart()
  const stateAt = async (api) => [
    (await api.duty.list.query()).roles.find(({ id }) => id === role).people,
    (await api.alarms.list.query({ state: 'all' })).alarms,
  ]
  const expected = [
    [anna.name],
    [
      { text: 'Gas', reopened: true, closed: { reason: 'all-clear' } },
      { text: 'Door', silencedUntil: expect.any(Number) },
    ],
  ]
  expect(await stateAt(site)).toMatchObject(expected)
  edge.line.repair()
  await expect.poll(() => stateAt(ben.api)).toMatchObject(expected)
  expect(
    (await ben.api.messages.page.query({ channel })).entries.find(({ body }) => body === 'Door').data
      .silenced,
  ).toBe(true)
})
