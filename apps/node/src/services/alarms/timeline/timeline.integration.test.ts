import type { AlarmTimeline } from '@holdfast/api/contract/alarm-timeline'
import { expect, test } from 'vitest'
import { cutLink } from '../../../../test/edge-harness.ts'
import type { Person, TestNode } from '../../../../test/harness.ts'
import { Phone } from '../../../../test/pager-client.ts'
import { nextId, type RawClient } from '../../../../test/raw-client.ts'
import { sharedFacility, uniqueName } from '../../../../test/shared-facility.ts'
import { terminal } from '../../../../test/terminal.ts'
import { nextAlarm, nextRing, perform } from '../runtime/runtime-fixture.ts'

const shared = sharedFacility()
const ack = { withinMs: 3_600_000, from: 'any' } as const

/** 1 line per person, with the names that the test uses. Receipts arrive at any later time, so they are left out. */
function linesOf({ events, people }: AlarmTimeline, names: Record<string, { id: string }>): string[] {
  const nameOf = (index: number) => Object.keys(names).find((name) => names[name].id === people[index].id)
  return events
    .filter(({ event }) => event !== 'delivered')
    .flatMap(({ event, reason, device, site, step, people: indexes }) =>
      (indexes.length === 0 ? [undefined] : indexes.map(nameOf).sort()).map((name) =>
        [step && `step ${step}`, event, name, reason, device, site && 'site'].filter(Boolean).join(' '),
      ),
    )
}

function operate(client: RawClient, frame: object, answer: 'ack' | 'pending' = 'ack') {
  const id = nextId()
  client.send({ id, ...frame })
  return client.next(answer, (each) => each.id === id)
}

async function pagerOf(core: TestNode, person: Person) {
  const credential = await person.api.pagers.add.mutate({ name: 'Phone' })
  await core.owner.api.devices.approve.mutate({ id: credential.id })
  return credential
}

test('a timeline explains who was rung and who was not, and later changes do not alter it', async () => {
  const core = shared.node
  const { api } = core.owner
  const [anna, ben, carl, chief] = await Promise.all([1, 2, 3, 4].map(() => core.newPerson()))
  const channel = await core.newChannel([anna, ben, carl])
  const { program, token } = await api.tokens.create.mutate({
    name: uniqueName('pump'),
    channels: [channel],
    can: ['post'],
  })
  await api.equipment.setRules.mutate({
    source: program.id,
    rules: [
      { when: { contains: ['test'] }, do: 'ignore' },
      { when: { contains: ['hot'] }, do: 'ring', key: 'pump', ack },
    ],
  })
  const name = uniqueName('Fitter')
  const { id: role } = await api.duty.create.mutate({ name, channel, timeZone: 'UTC' })
  await api.alarmPolicy.set.mutate({ channel, steps: [{ people: [chief.id] }] })
  const [atAnna, atBen, atChief] = await Promise.all([anna, ben, chief].map((each) => core.connect(each)))
  await operate(atAnna, { t: 'takeDuty', channel, role })
  const pager = await new Phone(core, await pagerOf(core, anna)).socket()
  const names = { anna, ben, carl, chief, olga: core.owner, pump: program }

  const headers = { authorization: `Bearer ${token}` }
  await core.http().call(`/hooks/${channel}`, { method: 'POST', headers, body: 'Pump 3 is hot' })
  await pager.until('Pump 3 is hot')
  const alarm = await nextAlarm(atBen, () => true)
  const target = { channel, seq: alarm.seq }
  const read = async (reader = core.owner) => linesOf(await reader.api.alarms.timeline.query(target), names)
  const first = await read()
  expect(first.toSorted()).toEqual([
    'on-duty anna',
    'opened pump',
    'received source',
    'sent anna browser',
    'sent anna pager',
    'skipped ben off-duty',
    'skipped carl off-duty',
    'skipped olga off-duty',
  ])

  const receivers = async () =>
    (await api.alarms.timeline.query(target)).events.flatMap((each) =>
      each.event === 'delivered' ? each.device : [],
    )
  await expect.poll(async () => (await receivers()).sort()).toEqual(['browser', 'pager'])

  perform(atAnna, 'escalateAlarm', alarm)
  await nextRing(atBen)
  perform(atChief, 'acknowledge', await nextAlarm(atChief, () => true))
  await nextAlarm(atBen, ({ state }) => state === 'taken')
  await core.connect(carl)
  await operate(atBen, { t: 'takeDuty', channel, role })
  await operate(atBen, { t: 'clearAlarm', ...target })
  const later = [
    'escalation-requested anna',
    'fallback escalated',
    'skipped carl not-connected',
    'sent ben browser',
    'step 1 escalated chief',
    'step 1 sent chief browser',
    'step 1 acknowledged chief',
    'all-clear ben',
    'ended all-clear',
  ]
  expect((await read()).filter((line) => later.includes(line))).toEqual(later)
  expect((await read()).slice(0, first.length)).toEqual(first)
  // A member learns that the alarm escalated and who took it, but not whom the step rang.
  expect((await read(carl)).filter((line) => /step|chief/.test(line))).toEqual([
    'step 1 escalated',
    'acknowledged chief',
  ])
  await expect(chief.api.alarms.timeline.query(target)).rejects.toThrow('channel')

  const asCarl = await terminal(core, carl.name)
  const lines = await asCarl.json('alarms', 'timeline', channel, String(alarm.seq))
  expect(lines.slice(0, 3)).toMatchObject([
    { at: expect.any(Number), event: 'received', person: null, reason: 'source', rule: 2 },
    { event: 'opened', person: program.name, reason: null, text: 'Pump 3 is hot' },
    { event: 'on-duty', person: anna.name, role: name },
  ])
  const table = await asCarl('alarms', 'timeline', channel, String(alarm.seq), '--person', carl.name)
  expect(table).toMatch(new RegExp(`not rung +${carl.name} +off duty\n`))
  expect(table).toMatch(/rings everyone +- +the alarm was escalated early\n/)
  expect(table).not.toContain('sent to')

  await operate(await core.connect(core.owner), { t: 'delete', ...target })
  expect(JSON.stringify(await api.alarms.timeline.query(target))).not.toContain('is hot')
})

test('a timeline has a late handover and 1 event for a step, and no ring after the answer', async () => {
  const core = shared.node
  const { api } = core.owner
  const [anna, ben, chief] = await Promise.all([1, 2, 3].map(() => core.newPerson()))
  const channel = await core.newChannel([anna, ben])
  const { id: role } = await api.duty.create.mutate({ name: uniqueName('Fitter'), channel, timeZone: 'UTC' })
  const [atAnna, atBen, atChief] = await Promise.all([anna, ben, chief].map((each) => core.connect(each)))
  await operate(atAnna, { t: 'takeDuty', channel, role })
  const { seq } = await api.messages.post.mutate({ channel, text: 'Pump 3 is hot', ack })
  const timeline = () => api.alarms.timeline.query({ channel, seq })
  const read = async () => linesOf(await timeline(), { anna, ben, chief })
  await operate(atAnna, { t: 'escalateAlarm', channel, seq })
  await expect.poll(read).toContain('fallback escalated')
  await operate(atBen, { t: 'takeDuty', channel, role })
  await expect.poll(read).toContain('on-duty ben')
  await expect.poll(async () => (await api.alarms.report.query({ channel })).total.escalated).toBe(1)

  await api.alarmPolicy.set.mutate({ channel, steps: [{ people: [ben.id, chief.id] }] })
  const copy = await nextAlarm(atChief, () => true)
  await nextAlarm(atBen, ({ channel: other }) => other !== channel)
  const rings = async () => (await read()).filter((line) => line.startsWith('sent'))
  const before = await rings()
  perform(atChief, 'acknowledge', copy)
  await nextAlarm(atAnna, ({ state }) => state === 'ended')
  expect(await rings()).toEqual(before)
  const steps = (await timeline()).events.filter(({ event }) => event === 'escalated')
  expect(steps).toMatchObject([{ step: 1, people: { length: 2 } }])
})

test('a roll call keeps the answers of each round, and shows a member only their own', async () => {
  const core = shared.node
  const [anna, ben, carl] = await Promise.all([1, 2, 3].map(() => core.newPerson()))
  const channel = await core.newChannel([anna, ben, carl])
  const [atOlga, atAnna] = [await core.connect(core.owner), await core.connect(anna)]
  const tab = await core.raw()
  await tab.authenticate(ben.token, { probes: true })
  tab.send({ t: 'sound', state: 'blocked' })
  await tab.ping()
  const names = { anna, ben, carl, olga: core.owner }
  const { seq } = await atOlga.say(channel, 'Muster', { ack: { ...ack, from: 'all', rollCall: true } })
  const read = async ({ api }: Person) => linesOf(await api.alarms.timeline.query({ channel, seq }), names)
  expect(await read(ben)).toEqual(['opened olga', 'skipped ben sound-blocked'])

  tab.send({ t: 'sound', state: 'ready' })
  await tab.ping()
  await operate(atAnna, { t: 'acknowledge', channel, seq, answer: 'help' })
  await operate(atOlga, { t: 'markSafe', channel, seq, person: carl.id })
  expect(await read(ben)).toEqual(['opened olga', 'skipped ben sound-blocked', 'sent ben browser'])
  expect(await read(core.owner)).toContain('sent olga help browser')
  await atOlga.edit(channel, seq, 'Muster at gate 2')
  await operate(atOlga, { t: 'cancelAlarm', channel, seq })
  expect((await read(core.owner)).filter((line) => !/^(sent|skipped)/.test(line))).toEqual([
    'opened olga',
    'acknowledged anna',
    'help-requested anna',
    'seen-safe carl',
    'revised olga',
    'ended olga cancelled',
  ])
})

test('the rings of a site during an outage reach the core, also across a restart', async () => {
  const core = shared.node
  const [anna, ben] = [await core.newPerson(), await core.newPerson()]
  const channel = await core.newChannel([anna, ben])
  const edge = await shared.edge()
  const [atOlga, atAnna] = [await edge.node.connect(core.owner), await edge.node.connect(anna)]
  const names = { anna, ben, olga: core.owner }
  await cutLink(edge)
  await operate(atOlga, { t: 'silence', channel, key: 'door', forMs: 1000, reason: 'Paint' }, 'pending')
  await operate(atOlga, { t: 'send', channel, body: 'Door open', ack, alarmKey: 'door' }, 'pending')
  const alarm = await nextRing(atAnna)
  const target = { channel, from: alarm.from, id: alarm.id }
  await operate(
    atAnna,
    { t: 'acknowledge', channel, seq: 0, queued: { from: alarm.from, id: alarm.id } },
    'pending',
  )
  const expected = [
    'opened olga',
    'silenced olga shelved site',
    'skipped anna shelved site',
    'skipped ben shelved site',
    'silence-ended site',
    'skipped ben outage site',
    'sent anna browser site',
  ]
  const atSite = await edge.node.api(anna.token).alarms.timeline.query(target)
  expect([atSite.partial, linesOf(atSite, names)]).toEqual([true, [...expected, 'acknowledged anna']])

  await edge.node.restart()
  edge.line.repair()
  const atCore = async () => linesOf(await anna.api.alarms.timeline.query(target), names)
  await expect.poll(atCore).toEqual(expect.arrayContaining([...expected, 'acknowledged anna site']))
})
