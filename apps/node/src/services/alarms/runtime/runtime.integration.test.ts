import { setTimeout as sleep } from 'node:timers/promises'
import { expect, test } from 'vitest'
import { nextId } from '../../../../test/raw-client.ts'
import { sharedNode } from '../../../../test/shared-facility.ts'
import { escalatingChannel, messageCounts, nextAlarm, nextRing, perform } from './runtime-fixture.ts'

const shared = sharedNode()

test('a single node keeps an alarm over a restart, repeats it, and posts each step once', async () => {
  const { node } = shared
  const { anna, chief, channel, targets } = await escalatingChannel(node)
  const { api } = node.owner
  const remainingMs = async () => (await api.alarms.list.query({ channel })).alarms.at(-1)?.remainingMs ?? 0
  await api.messages.post.mutate({ channel, text: 'Drill', ack: { withinMs: 3_600_000, from: 'any' } })
  await expect.poll(remainingMs).toBeLessThan(3_598_000)
  await api.messages.post.mutate({ channel, text: 'Pump 2 stopped', ack: { withinMs: 3000, from: 'any' } })
  const before = await remainingMs()
  await node.restart()
  expect(await remainingMs()).toBeLessThanOrEqual(before)

  const [atAnna, atChief] = [await node.connect(anna), await node.connect(chief)]
  expect(await nextRing(atAnna)).toMatchObject({ channel, mine: 'waiting' })
  await expect.poll(() => messageCounts(node, chief, targets)).toEqual([1, 1])
  // The last step stands for both.
  const { alarm: escalation } = await atChief.next(
    'alarm',
    ({ ring, alarm }) => ring === true && alarm.step === 2,
  )
  expect(escalation.text).toMatch(/^Pump 2 stopped\n\nUnacknowledged alarm .*step 2\)\.$/)
  perform(atChief, 'acknowledge', escalation)
  expect(await nextAlarm(atAnna, ({ closed }) => closed !== null)).toMatchObject({
    text: 'Pump 2 stopped',
    step: 2,
    takenBy: { person: chief.id },
  })
  expect((await chief.api.alarms.list.query()).alarms).toEqual([])
})

test('an empty step is skipped at once and raises an alert, as does an unanswered alarm', async () => {
  const { node } = shared
  const { anna, ben, chief, channel, targets } = await escalatingChannel(node)
  const { api } = node.owner
  await api.alarmPolicy.set.mutate({
    channel,
    steps: targets.map((target) => ({ afterMs: 3_600_000, channels: [target] })),
  })
  await api.channels.archive.mutate({ id: targets[0] ?? '' })
  await api.messages.post.mutate({ channel, text: 'Pump 2 stopped', ack: { withinMs: 1000, from: 'any' } })
  const alerts = async () =>
    (await api.alerts.list.query()).alerts
      .flatMap(({ code }) => /^(alarm|escalation)-\w+/.exec(code)?.[0] ?? [])
      .sort()
  await expect.poll(alerts).toEqual(['alarm-unanswered', 'escalation-empty'])
  await expect.poll(() => messageCounts(node, chief, targets)).toEqual([0, 1])
  const atChief = await node.connect(chief)
  await api.messages.post.mutate({ channel, text: 'Ammonia', ack: { withinMs: 1000, from: 'any' } })
  await expect.poll(alerts).toEqual(['alarm-unanswered', 'alarm-unanswered', 'escalation-empty'])
  for (const alarm of (await chief.api.alarms.list.query()).alarms) perform(atChief, 'acknowledge', alarm)
  await expect.poll(alerts).toEqual(['escalation-empty'])

  // An alarm for everyone is unanswered until its last recipient acknowledges it.
  const [atAnna, atBen] = [await node.connect(anna), await node.connect(ben)]
  const { seq } = await api.messages.post.mutate({
    channel,
    text: 'Wear masks',
    ack: { withinMs: 1000, from: 'all' },
  })
  atAnna.send({ t: 'acknowledge', channel, id: nextId(), seq })
  await expect
    .poll(async () => JSON.stringify(await api.alerts.list.query()))
    .toContain('not everyone has acknowledged')
  atBen.send({ t: 'acknowledge', channel, id: nextId(), seq })
  await expect.poll(alerts).toEqual(['escalation-empty'])
})

test('a roll call escalates a request for help at once, and the missing names at its deadline', async () => {
  const { node } = shared
  const { anna, ben, chief, channel } = await escalatingChannel(node)
  const { api } = node.owner
  const [atAnna, atChief] = [await node.connect(anna), await node.connect(chief)]
  const call = (withinMs) =>
    api.messages.post.mutate({ channel, text: 'Evacuate', ack: { withinMs, from: 'all', rollCall: true } })
  const { seq } = await call(3_600_000)
  atAnna.send({ t: 'acknowledge', channel, id: nextId(), seq, answer: 'help' })
  perform(
    atChief,
    'acknowledge',
    await nextAlarm(atChief, ({ text }) => text.includes('needs help.\n\nEvacuate')),
  )
  const { helpTakenBy } = await nextAlarm(atAnna, (alarm) => 'helpTakenBy' in alarm)
  const board = async () =>
    Object.fromEntries(
      (await api.alarms.recipients.query({ channel, seq })).recipients.map((row) => [row.personId, row]),
    )
  await expect.poll(board).toMatchObject({
    [anna.id]: { needsHelp: true },
    [ben.id]: { acknowledged: false },
    [chief.id]: { viaEscalation: true, displayName: helpTakenBy },
  })

  atAnna.send({ t: 'acknowledge', channel, id: nextId(), seq: (await call(1000)).seq, answer: 'safe' })
  const { text } = await nextAlarm(atChief, ({ text }) => text.includes('No answer from 1 of 2'))
  expect(text).toContain(`: ${(await board())[ben.id].displayName}.`)
})

test('a roll call keeps waiting for a person who is removed from the channel, and an order does not', async () => {
  const { node } = shared
  const { anna, ben, chief, channel } = await escalatingChannel(node)
  const { api } = node.owner
  const [atAnna, atChief] = [await node.connect(anna), await node.connect(chief)]
  const post = (text, ack) => api.messages.post.mutate({ channel, text, ack: { from: 'all', ...ack } })
  const order = await post('Wear masks', { withinMs: 3_600_000 })
  const call = await post('Evacuate', { withinMs: 3000, rollCall: true })
  const board = ({ seq }) => api.alarms.recipients.query({ channel, seq })
  await api.channels.removeMembers.mutate({ id: channel, members: [ben.id] })
  for (const { seq } of [order, call]) atAnna.send({ t: 'acknowledge', channel, id: nextId(), seq })
  await expect.poll(async () => (await board(call)).alarm.acknowledged).toBe(1)
  expect((await board(order)).alarm.closed?.reason).toBe('acknowledged')
  const { alarm, recipients } = await board(call)
  const missing = recipients.find(({ personId }) => personId === ben.id)
  expect([alarm.closed, missing.acknowledged, missing.hasLeft]).toEqual([null, false, undefined])
  await nextAlarm(
    atChief,
    ({ text }) => text.includes('No answer from') && text.includes(missing.displayName),
  )
})

test('a storm of 100 alarms a second stays separate, and acknowledgements cause a linear number of frames', async () => {
  const { node } = shared
  const people = await Promise.all(Array.from({ length: 8 }, () => node.newPerson()))
  const channel = await node.newChannel(people)
  const sender = await node.connect(node.owner)
  const clients = await Promise.all(people.map((person) => node.connect(person)))
  const ack = { withinMs: 3_600_000, from: 'all' }
  const sent: Promise<unknown>[] = []
  for (let i = 0; i < 200; i++) {
    sent.push(sender.say(channel, `Sensor ${i}`, { ack }))
    await sleep(10)
  }
  await Promise.all(sent)
  const newest = await nextAlarm(sender, ({ text }) => text === 'Sensor 199')
  expect(await people[0].api.alarms.list.query({ waiting: true, offset: 199 })).toMatchObject({
    total: 200,
    alarms: [{ text: 'Sensor 0' }],
  })
  perform(sender, 'remind', newest)
  for (const client of clients) await nextRing(client)
  for (const [i, client] of clients.entries()) {
    perform(client, 'acknowledge', newest)
    await nextAlarm(sender, (alarm) => alarm.channel === channel && alarm.acknowledged === i + 1)
  }
  for (const client of clients) {
    await nextAlarm(client, ({ closed }) => closed !== null)
    await client.ping()
    // 200 alarms opened; 1 was taken, answered by this user, and closed.
    expect(client.all('alarm').filter(({ ring }) => !ring).length).toBeLessThanOrEqual(203)
  }
})
