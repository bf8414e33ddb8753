import { expect, test } from 'vitest'
import { Phone } from '../../../../../test/pager-client.ts'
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
    can: ['post'],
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

test('a pager shows no all-clear while the fault is still active', async () => {
  const { post, phone } = await setUp()
  const [welcome] = await phone.poll()
  const live = await phone.stream()
  await post('Boiler hot', { ack, occurrence: '2' })
  await post('Boiler normal', { allClear: true, occurrence: '1' })
  await post('Door open', { alarmKey: 'door', priority: 'urgent' })
  for (const log of [live, await phone.stream(welcome!.id)]) {
    await log.until('Door open')
    expect(JSON.stringify(log.events)).not.toMatch(/All clear|Boiler normal/)
  }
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
