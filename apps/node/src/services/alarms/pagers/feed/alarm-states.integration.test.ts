import { expect, test } from 'vitest'
import { type NtfyEvent, Phone, visibleAfter } from '../../../../../test/pager-client.ts'
import { sharedFacility, uniqueName } from '../../../../../test/shared-facility.ts'
import { nextAlarm } from '../../runtime/runtime-fixture.ts'

const shared = sharedFacility()
const ack = { withinMs: 3_600_000, from: 'any' } as const

async function setUp() {
  const { node } = shared
  const anna = await node.newPerson()
  const channel = await node.newChannel([anna])
  const pager = await anna.api.pagers.add.mutate({ name: 'Phone' })
  await node.owner.api.devices.approve.mutate({ id: pager.id })
  const { program, token } = await node.owner.api.tokens.create.mutate({
    name: uniqueName('boiler'),
    channels: [channel],
    can: ['post', 'read'],
  })
  const post = (text: string, fields: object) =>
    node.api(token).messages.post.mutate({ channel, text, alarmKey: 'boiler', ...fields })
  return { node, anna, channel, program, token, post, phone: new Phone(node, pager) }
}

test('a cleared alarm rings a pager once, and the button of its notice acknowledges it', async () => {
  const { anna, channel, post, phone } = await setUp()
  const unacknowledged = async () =>
    (await anna.api.alarms.list.query({ channel, state: 'unacknowledged' })).alarms
  const live = await phone.stream()
  await post('Boiler hot', { ack, priority: 'normal' })
  await post('Boiler normal', { allClear: true })
  const notice = await live.until(({ title }) => title === 'All clear')
  expect(live.rings.map(({ message }) => message)).toEqual(['Boiler hot'])
  expect(notice).toMatchObject({ message: 'Boiler hot', priority: 2, actions: [{ label: 'Acknowledge' }] })
  expect(await unacknowledged()).toMatchObject([{ state: 'cleared', standby: true }])
  expect((await phone.press(notice)).status).toBe(200)
  expect(await unacknowledged()).toEqual([])
})

test('a cleared alarm rings a pager that connects later, also in a muted channel', async () => {
  const { node, anna, channel, post, phone } = await setUp()
  await post('Boiler hot', { ack, priority: 'normal' })
  await post('Boiler normal', { allClear: true })
  await node.sdk(anna).perform({ t: 'prefer', channel, notify: 'none' })
  const live = await phone.stream()
  expect(await live.until('Boiler hot')).toMatchObject({
    title: expect.stringMatching(/Cleared alarm from/),
    priority: 4,
  })
})

test('a pager shows no all-clear that has ended no fault', async () => {
  const { post, phone } = await setUp()
  const [welcome] = await phone.poll()
  const live = await phone.stream()
  await post('Boiler hot', { ack, occurrence: '2' })
  await post('Boiler normal', { allClear: true, occurrence: '1' })
  await post('Freezer 3 not OK', { alarmKey: 'freezer', allClear: true })
  await post('Door open', { alarmKey: 'door', priority: 'urgent' })
  for (const log of [live, await phone.stream(welcome!.id)]) {
    await log.until('Door open')
    expect(JSON.stringify(log.events)).not.toMatch(/All clear|Boiler normal|Freezer/)
  }
})

test('the mention of a duty role rings its holder during quiet hours, unlike their own name', async () => {
  const { node, anna, channel, phone } = await setUp()
  const { api } = node.owner
  const { id: role, handle } = await api.duty.create.mutate({
    name: uniqueName('doctor'),
    channel,
    timeZone: 'UTC',
  })
  await node.sdk(anna).perform({ t: 'takeDuty', channel, role })
  const [from, to] = [-1, 1].map((hours) =>
    new Date(Date.now() + hours * 3_600_000).toISOString().slice(11, 16),
  )
  await anna.api.messages.setQuietHours.mutate({ quietHours: { from, to, timeZone: 'UTC' } })
  const live = await phone.stream()
  for (const name of [anna.name, handle]) await api.messages.post.mutate({ channel, text: `@${name} bed 4` })
  await live.until(`@${handle} bed 4`)
  expect(JSON.stringify(live.events)).not.toContain(`@${anna.name}`)
})

test('a reading does not ring again, and the button of an earlier reading counts', async () => {
  const { node, anna, channel, program, token, post, phone } = await setUp()
  const rules = [{ when: { contains: ['boiler'] }, do: 'ring', key: 'boiler', ack, readings: true } as const]
  await node.owner.api.equipment.setRules.mutate({ source: program.id, rules })
  const report = (body: string) => node.http().call(`/hooks/${channel}/${token}`, { method: 'POST', body })
  const [live, atAnna] = [await phone.stream(), await node.connect(anna)]
  await report('Boiler at 91 °C')
  const first = await live.until('Boiler at 91 °C')
  await report('Boiler at 92 °C')
  await nextAlarm(atAnna, ({ text }) => text === 'Boiler at 92 °C')
  await post('Door open', { ack, alarmKey: 'door' })
  await live.until('Door open')
  expect(live.rings.map(({ message }) => message)).toEqual(['Boiler at 91 °C', 'Door open'])
  expect(atAnna.frames.filter((frame) => frame.t === 'alarm' && frame.ring)).toEqual([])
  expect((await phone.press(first)).status).toBe(200)
  await nextAlarm(atAnna, ({ text, state }) => text === 'Boiler at 92 °C' && state === 'taken')
})

test('unacknowledged texts stay on the pager and in an escalation', async () => {
  const { node, channel, post, phone } = await setUp()
  const chief = await node.newPerson()
  await node.owner.api.alarmPolicy.set.mutate({
    channel,
    steps: [{ channels: [await node.newChannel([chief])] }],
  })
  const [live, atChief] = [await phone.stream(), await node.connect(chief)]
  await post('Gas leak', { ack })
  await post('Fan stopped', { ack: { ...ack, withinMs: 1000 } })
  await live.until('Fan stopped\n• Gas leak')
  expect((await nextAlarm(atChief, ({ step }) => step === 1)).text).toMatch(/^Fan stopped\n• Gas leak\n/)
})

const labels = ({ actions = [] }: NtfyEvent) => actions.map(({ label }) => label)

test('a pager escalates, takes, hands back and clears an alarm', async () => {
  const { node, anna, channel, post, phone } = await setUp()
  const [ben, chief] = [await node.newPerson(), await node.newPerson()]
  await node.owner.api.channels.addMembers.mutate({ id: channel, members: [ben.id] })
  const steps = [{ channels: [await node.newChannel([chief])] }, { afterMs: 3_600_000, people: [chief.id] }]
  await node.owner.api.alarmPolicy.set.mutate({ channel, steps })
  const [live, atBen, atChief] = [await phone.stream(), await node.connect(ben), await node.connect(chief)]
  const { seq } = await post('Boiler hot', { ack, priority: 'normal' })
  const ring = await live.until('Boiler hot')
  expect(ring.actions).toMatchObject([
    { label: 'Acknowledge', clear: true },
    { label: 'Escalate now', clear: false },
    { label: 'Shelve for 1 h', clear: true },
  ])
  await phone.pressButton(ring, 'Escalate now')
  expect(await nextAlarm(atChief, ({ step }) => step === 1)).toMatchObject({
    actions: ['acknowledge', 'escalate'],
  })
  expect(await phone.pressButton(ring, 'Escalate now')).toMatchObject({ status: 200, duplicate: true })

  await phone.press(ring)
  const taken = await live.until(({ title }) => title?.startsWith('Taken by') === true)
  expect(taken.actions).toMatchObject([
    { label: 'Mark as cleared', clear: false },
    { label: 'Hand back', clear: false },
  ])
  await phone.pressButton(taken, 'Hand back')
  expect(await nextAlarm(atBen, ({ handedBackBy }) => handedBackBy?.person === anna.id)).toMatchObject({
    state: 'ringing',
    step: 0,
    mine: 'waiting',
  })
  expect(labels(await live.until(({ title }) => title?.startsWith('Handed back by') === true))).toEqual([])
  expect(live.rings).toHaveLength(1)
  const [own] = (await anna.api.alarms.list.query({ channel })).alarms
  expect([own?.standby, own?.remainingMs === 0]).toEqual([true, false])

  // Without anyone else to ring, the alarm returns to the person who handed it back.
  await node.owner.api.channels.removeMembers.mutate({ id: channel, members: [ben.id] })
  await live.until(({ title }) => title?.includes('Handed-back alarm') === true)
  await node.sdk(anna).perform({ t: 'acknowledge', channel, seq })
  await phone.pressButton(taken, 'Mark as cleared')
  expect(labels(await live.until(({ title }) => title === 'Taken and cleared'))).toEqual([])
})

test('the notice of an escalation leaves a pager when its fault rings again', async () => {
  const { node, anna, channel: target, phone } = await setUp()
  const { anna: ben, channel, post } = await setUp()
  await node.owner.api.alarmPolicy.set.mutate({ channel, steps: [{ channels: [target] }] })
  const [live, atBen] = [await phone.stream(), node.sdk(ben)]
  const hasNotice = () =>
    visibleAfter(live.events).some(({ title }) => /^(Taken|All clear)/.test(title ?? ''))
  const { seq } = await post('Boiler hot', { ack })
  const escalateAndTake = async () => {
    await atBen.perform({ t: 'escalateAlarm', channel, seq })
    await expect.poll(async () => (await anna.api.alarms.list.query({})).alarms).toHaveLength(1)
    await atBen.perform({ t: 'acknowledge', channel, seq })
    await expect.poll(hasNotice).toBe(true)
  }
  await escalateAndTake()
  await atBen.perform({ t: 'handBackAlarm', channel, seq })
  await expect.poll(hasNotice).toBe(false)
  await escalateAndTake()
  await post('Boiler normal', { allClear: true })
  await post('Boiler hot', { ack })
  await expect.poll(hasNotice).toBe(false)
})

test('a manager whom a request for help escalates to has 1 notification of it', async () => {
  const { node, anna, channel, phone } = await setUp()
  const ben = await node.newPerson()
  await node.owner.api.channels.addMembers.mutate({ id: channel, members: [ben.id] })
  await node.owner.api.alarmPolicy.set.mutate({ channel, steps: [{ people: [anna.id] }] })
  const live = await phone.stream()
  const rollCall = { ...ack, from: 'all', rollCall: true } as const
  const { seq } = await anna.api.messages.post.mutate({ channel, text: 'Fire', ack: rollCall })
  await node.sdk(ben).perform({ t: 'acknowledge', channel, seq, answer: 'help' })
  await live.until(({ message }) => message?.includes('escalation step 1') === true)
  const aboutHelp = () => visibleAfter(live.events).filter(({ message }) => message?.includes('needs help'))
  await expect.poll(aboutHelp).toMatchObject([{ message: expect.stringContaining('escalation step 1') }])
})

test('a pager shelves a fault once, but no urgent alarm and no call', async () => {
  const { anna, channel, post, phone } = await setUp()
  const live = await phone.stream()
  await post('Boiler hot', { ack, priority: 'high' })
  const ring = await live.until('Boiler hot')
  await phone.pressButton(ring, 'Shelve for 1 h')
  await live.until(({ title }) => title === 'Shelved')
  expect(await phone.pressButton(ring, 'Shelve for 1 h')).toMatchObject({ duplicate: true })
  expect((await anna.api.alarms.list.query({ channel })).alarms[0]?.actions).toEqual(['acknowledge'])
  await post('Fire', { ack, alarmKey: 'fire', priority: 'urgent' })
  await post('Call from bed 4', { ack, alarmKey: undefined, priority: 'high' })
  for (const text of ['Fire', 'Call from bed 4'])
    expect(labels(await live.until(text))).toEqual(['Acknowledge', 'Escalate now'])
})

test.each([
  ['a latching alarm', { ack, fault: { latching: true } }],
  ['a roll call', { ack: { ...ack, from: 'all', rollCall: true } }],
] as const)('a pager shows no "All clear" while %s needs an answer', async (_, fields) => {
  const { node, channel, token, post, phone } = await setUp()
  const live = await phone.stream()
  await node.sdk({ token }).perform({ t: 'send', channel, body: 'Fire', alarmKey: 'boiler', ...fields })
  await post('Detector reset', { allClear: true })
  expect((await live.until('Detector reset')).title).toMatch(/^Source reset, alarm still open: /)
  expect(JSON.stringify(live.events)).not.toMatch(/All clear/)
})

test('a cleared fault that returns removes its notice, and shows no further "All clear"', async () => {
  const { post, phone } = await setUp()
  const live = await phone.stream()
  await post('Boiler hot', { ack, priority: 'normal' })
  await post('Boiler normal', { allClear: true })
  const notice = await live.until(({ title }) => title === 'All clear')
  await post('Boiler hot', { ack, priority: 'normal' })
  await post('Door open', { ack, alarmKey: 'door' })
  await live.until('Door open')
  const later = live.events.slice(live.events.indexOf(notice) + 1)
  expect(later.filter(({ sequence_id }) => sequence_id === notice.sequence_id)).toMatchObject([
    { event: 'message_clear' },
  ])
  expect(JSON.stringify(later)).not.toMatch(/All clear/)
})

test('a person who was marked as safe is told, and can still ask for help', async () => {
  const { node, anna, channel, token, post, phone } = await setUp()
  const live = await phone.stream()
  const { seq } = await post('Fire', { ack: { ...ack, from: 'all', rollCall: true } })
  expect(labels(await live.until('Fire'))).toEqual(['I am safe', 'I need help'])
  const row = async () =>
    (await node.api(token).alarms.recipients.query({ channel, seq })).recipients.find(
      ({ personId }) => personId === anna.id,
    )
  await node.sdk({ token }).perform({ t: 'markSafe', channel, seq, person: anna.id })
  const notice = await live.until(({ title }) => title?.startsWith('Seen safe by') === true)
  expect(await row()).toMatchObject({
    received: false,
    read: false,
    acknowledged: true,
    seenSafeBy: expect.stringMatching(/^boiler/),
  })
  await phone.pressButton(notice, 'I need help')
  expect(await row()).toEqual(expect.not.objectContaining({ seenSafeBy: expect.anything() }))
  expect((await row())?.needsHelp).toBe(true)
})

test.each(['channel', 'person'])(
  'a correction and a deletion ring the pager of a %s target who took the alarm',
  async (kind) => {
    const { node, anna: bernd, channel: leads, phone } = await setUp()
    const [mara, sven] = [await node.newPerson(), await node.newPerson()]
    const channel = await node.newChannel([mara, sven])
    const target = kind === 'person' ? { people: [bernd.id] } : { channels: [leads] }
    await node.owner.api.alarmPolicy.set.mutate({ channel, steps: [{ afterMs: 60_000, ...target }] })
    const [live, atMara, atSven] = [await phone.stream(), node.sdk(mara), node.sdk(sven)]
    const { seq } = await mara.api.messages.post.mutate({ channel, text: 'Give 50 mg', ack })
    await atSven.perform({ t: 'escalateAlarm', channel, seq })
    const copyOf = (text: string) => (event: NtfyEvent) =>
      Boolean(event.message?.startsWith(`${text}\n\nUnacknowledged`) && event.priority === 5)
    expect((await phone.press(await live.until(copyOf('Give 50 mg')))).status).toBe(200)

    await atMara.perform({ t: 'edit', channel, seq, body: 'Give 5 mg' })
    const correction = await live.until(({ message }) => Boolean(message?.endsWith('was corrected.')))
    expect(correction.message).toMatch(/^Corrected: Give 5 mg\n/)
    await live.until(copyOf('Give 5 mg'))
    await atSven.perform({ t: 'acknowledge', channel, seq })
    await live.until(({ title }) => Boolean(title?.startsWith(`Taken by ${sven.displayName ?? sven.name}`)))
    expect(visibleAfter(live.events).map(({ message }) => message)).toContain(correction.message)

    await atMara.perform({ t: 'delete', channel, seq })
    const deletion = await live.until(({ message }) => Boolean(message?.endsWith('was deleted.')))
    expect(live.rings).toEqual(expect.arrayContaining([correction, deletion]))
  },
)
