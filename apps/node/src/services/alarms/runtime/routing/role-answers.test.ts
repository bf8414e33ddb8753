import { expect, test } from 'vitest'
import { idOf } from '../../../../state/machine-fixture.ts'
import { Items } from '../../pagers/feed/items.ts'
import { PagerAlarms } from '../../pagers/feed/pager-alarms.ts'
import { anna, ben, cara, channel, hour, runtime, second, step } from '../jobs-fixture.ts'

const other = idOf('dr', 2)

/** Anna holds the first role, and Ben the second. Cara is off duty. */
async function team(connected = [anna, ben, cara]) {
  const tools = await runtime()
  const { control, perform, connect, after, ringing, confirm } = tools
  for (const [n, holder] of [anna, ben].entries()) {
    const [id, name] = [idOf('dr', n + 1), `role${n}`]
    control('duty.create', { id, name, handle: name, channel, timeZone: 'UTC', ringFirst: true })
    perform(holder, { t: 'takeDuty', role: id })
  }
  const disconnect = new Map(connected.map((personNo) => [personNo, connect(personNo)]))
  const raise = (more) => tools.send(0, { ack: { withinMs: 60 * second, from: 'all', ...more } })
  /** The people whom an alarm rings after this time. */
  const rung = async (ms = 0) => {
    await after(0)
    for (const personNo of connected) confirm(personNo)
    await after(ms)
    return [anna, ben, cara].filter((no) => ringing(no).some(({ alarm }) => alarm.escalates === null))
  }
  return {
    ...tools,
    disconnect,
    raise,
    rung,
    answer: (by, { seq }) => perform(by, { t: 'acknowledge', seq }),
  }
}

test("each role's answer stops only its own holders, and that of an off-duty member none", async () => {
  const { raise, rung, answer, after } = await team()
  const alarm = raise({ eachRole: true })
  expect(await rung(40 * second)).toEqual([anna, ben])
  answer(anna, alarm)
  expect(await rung()).toEqual([ben])
  answer(cara, alarm)
  expect(await rung()).toEqual([ben])
  answer(ben, alarm)
  expect(await after(0)).toEqual([])
})

test('someone who takes an unanswered role is rung and answers for it, although they have acknowledged', async () => {
  const { raise, rung, answer, after, perform, node } = await team()
  const alarm = raise({ eachRole: true })
  for (const personNo of [anna, cara]) answer(personNo, alarm)
  expect(answer(cara, alarm)).toMatchObject({ duplicate: true })
  perform(cara, { t: 'takeDuty', role: other })
  expect(await rung(40 * second)).toEqual([cara])
  const [current] = await after(0)
  expect(node().board.viewFor(current, cara)).toMatchObject({
    mine: 'waiting',
    actions: expect.arrayContaining(['acknowledge']),
  })
  expect(node().board.hasAnswered(current.alarm.id, cara)).toBe(false)
  expect(answer(cara, alarm)).not.toHaveProperty('duplicate')
  expect(await after(0)).toEqual([])
})

test('someone who has answered for one role is asked again for a second', async () => {
  const { raise, rung, answer, after, perform } = await team()
  const alarm = raise({ eachRole: true })
  answer(anna, alarm)
  perform(anna, { t: 'takeDuty', role: other })
  expect(await rung()).toEqual([anna])
  answer(anna, alarm)
  expect(await after(0)).toEqual([])
})

test.each([
  ['only the holders', [], [[ben], [cara]]],
  ['everyone', [ben], [[ben], [ben, cara]]],
])('a planned handover asks the next holder again while the alarm rings %s', async (_, leaving, expected) => {
  const { raise, rung, answer, after, control, clock, disconnect } = await team()
  const from = clock.now() + 45 * second
  control('duty.addOverride', {
    role: other,
    id: idOf('do', 1),
    people: [idOf('p', cara)],
    from,
    until: from + hour,
  })
  const alarm = raise({ eachRole: true })
  for (const personNo of [anna, cara]) answer(personNo, alarm)
  for (const personNo of leaving) disconnect.get(personNo)()
  expect([await rung(45 * second - 1), await rung(1)]).toEqual(expected)
  answer(cara, alarm)
  expect(await after(0)).toEqual([])
})

test('a role that loses its holder asks those whose answer counted for no role', async () => {
  const { raise, rung, answer, after, perform } = await team()
  const alarm = raise({ eachRole: true })
  for (const personNo of [anna, cara]) answer(personNo, alarm)
  perform(ben, { t: 'releaseDuty', role: other })
  expect(await rung()).toEqual([ben, cara])
  expect(answer(anna, alarm)).toMatchObject({ duplicate: true })
  answer(cara, alarm)
  expect(await after(0)).toEqual([])
})

test('a holder who has joined the channel after the alarm is rung', async () => {
  const { raise, rung, answer, after, perform, control } = await team()
  const change = { id: channel, members: [idOf('p', cara)], groups: [], byRole: true }
  control('channel.removeMembers', change)
  const alarm = raise({ eachRole: true })
  answer(anna, alarm)
  control('channel.addMembers', change)
  perform(cara, { t: 'takeDuty', role: other })
  expect(await rung()).toEqual([cara])
  answer(cara, alarm)
  expect(await after(0)).toEqual([])
})

test('a pager says that a role is answered only if it is, and otherwise that the alarm is handed over', async () => {
  const { raise, answer, after, perform, node } = await team()
  const items = new Items(node().directory, { dueAt: () => 0 })
  const pagers = new PagerAlarms({ ...node(), liveAlarms: node().board, alarmFeed: node().ringer }, items)
  answer(anna, raise({ eachRole: true }))
  perform(cara, { t: 'takeDuty', role: other })
  const [{ alarm }] = await after(0)
  const [answered, relieved] = [anna, ben].map((personNo) => pagers.notices(alarm.id)(personNo).title)
  expect(answered).toContain('Answered for your duty role')
  expect(relieved).toContain('Handed over')
})

test('a member stands in for a role whose holder is unreachable', async () => {
  const { raise, rung, answer, after } = await team([anna, cara])
  const alarm = raise({ eachRole: true })
  expect(await rung(30 * second)).toEqual([anna, ben, cara])
  answer(cara, alarm)
  expect(await rung()).toContain(anna)
  answer(anna, alarm)
  expect(await after(0)).toEqual([])
})

test('the deadline escalates with the role that has not answered', async () => {
  const { raise, rung, answer, after, setPolicy } = await team()
  setPolicy({ steps: [step(0)] })
  const alarm = raise({ eachRole: true })
  answer(anna, alarm)
  expect(await rung(60 * second)).toEqual([ben, cara])
  expect((await after(0))[1].text).toContain('No answer for these duty roles when this was sent: role1.')
  answer(cara, alarm)
  expect(await after(0)).toEqual([])
})

test('a roll call of those on shift waits only for the holders, or for everyone if there are none', async () => {
  const { raise, rung, answer, after, perform } = await team()
  const alarm = raise({ rollCall: true, onShift: true })
  expect([await rung(), [...(await after(0))[0].recipients]]).toEqual(Array(2).fill([anna, ben]))
  for (const personNo of [anna, ben]) answer(personNo, alarm)
  expect(await after(0)).toEqual([])
  for (const [n, holder] of [anna, ben].entries())
    perform(holder, { t: 'releaseDuty', role: idOf('dr', n + 1) })
  raise({ rollCall: true, onShift: true })
  expect(await rung()).toEqual([anna, ben, cara])
})
