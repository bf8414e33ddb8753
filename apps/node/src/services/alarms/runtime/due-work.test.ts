/** The runtime examines an alarm only when it is due, so each test stops just before a limit and again at it, between 2 sweeps. */
import { expect, test, vi } from 'vitest'
import { idOf } from '../../../state/machine-fixture.ts'
import { AlarmAges } from './alarm-ages.ts'
import { anna, cara, channel, hour, olga, role, runtime, second, step } from './jobs-fixture.ts'
import { AlarmRouter } from './routing/alarm-router.ts'

const count = (alarms) => alarms.length
const onDuty = ([{ routing }]) => routing.onDuty
const isSilenced = ([{ routing }]) => routing.silencedUntil !== null
const isHeard = ([{ routing }]) => routing.isHeard === true

test('an active fault with a key does not expire', async () => {
  const { send, after, around } = await runtime()
  send(10 * second)
  await after(second)
  expect(await around(24 * hour + 9 * second, count)).toEqual([1, 1])
})

test('steps, the alert and the expiry follow their delays, whatever the wall clock does', async () => {
  const { clock, setPolicy, send, after, around, unanswered } = await runtime()
  setPolicy({ steps: [step(0), step(7 * second)] })
  send(10 * second, { alarmKey: undefined })
  await after(second)
  clock.set(hour)
  expect(await around(9 * second, count)).toEqual([1, 2])
  expect(await around(7 * second, count)).toEqual([2, 3])
  expect(await around(10 * second, unanswered)).toEqual([0, 1])
  expect(
    await around(24 * hour - 10 * second, (all) => all.some(({ alarm }) => alarm.escalates === null)),
  ).toEqual([true, false])
})

test('an overdue alarm escalates as soon as its channel gets a step', async () => {
  const { setPolicy, send, after, around, unanswered } = await runtime()
  send(10 * second)
  expect(await around(10 * second, unanswered)).toEqual([0, 1])
  setPolicy({ steps: [step(0)] })
  expect([count(await after(0)), unanswered()]).toEqual([2, 0])
})

test('the alert about an alarm that rings nobody follows presence', async () => {
  const { send, after, around, connect, unanswered } = await runtime()
  await after(10 * second)
  send(hour)
  await after(55 * second)
  expect(await around(5 * second, unanswered)).toEqual([0, 1])
  connect(anna)
  await after(0)
  expect(unanswered()).toBe(0)
})

test.each([0, hour])(
  'a deadline counts from the end of a silence, with a clock step of %i ms',
  async (stepMs) => {
    const { clock, setPolicy, perform, send, after, around } = await runtime()
    setPolicy({ steps: [step(0)] })
    send(10 * second)
    await after(5 * second)
    perform(olga, { t: 'silence', key: 'pump', forMs: 20 * second + stepMs, reason: 'Repair' })
    await after(second)
    clock.set(stepMs)
    expect(await around(19 * second, isSilenced)).toEqual([true, false])
    expect(await around(10 * second, count)).toEqual([1, 2])
  },
)

test('an escalation shares the silence of its original', async () => {
  const { setPolicy, perform, send, after, around } = await runtime()
  setPolicy({ steps: [step(0)] })
  send(second)
  await after(second)
  perform(olga, { t: 'silence', key: 'pump', forMs: 20 * second, reason: 'Repair' })
  expect(await around(20 * second, ([, copy]) => isSilenced([copy]))).toEqual([true, false])
})

test('an alarm follows a handover, and rings everyone at its deadline', async () => {
  const { clock, addRole, control, connect, send, around } = await runtime()
  addRole()
  const [from, handover] = [clock.now(), clock.now() + 20 * second]
  control('duty.addOverride', { role, id: 'a', people: [idOf('p', anna)], from, until: handover })
  control('duty.addOverride', {
    role,
    id: 'b',
    people: [idOf('p', cara)],
    from: handover,
    until: from + hour,
  })
  for (const personNo of [anna, cara]) connect(personNo)
  send(30 * second)
  expect(await around(20 * second, onDuty)).toEqual([[anna], [cara]])
  expect(await around(10 * second, onDuty)).toEqual([[cara], null])
})

test('an alarm waits 30 s from the disconnection of its holder', async () => {
  const { addRole, perform, connect, confirm, send, after, around } = await runtime()
  addRole()
  perform(anna, { t: 'takeDuty', role })
  const disconnect = connect(anna)
  send(hour)
  confirm(anna)
  await after(10 * second)
  disconnect()
  expect(await around(30 * second, onDuty)).toEqual([[anna], null])
})

test('an alarm waits 30 s from its oldest text that the connected holder has not confirmed', async () => {
  const { addRole, perform, connect, confirm, send, after, around } = await runtime()
  addRole()
  perform(anna, { t: 'takeDuty', role })
  connect(anna)
  send(hour)
  // Each receipt arrives after the next text.
  for (const body of ['Pump is warm', 'Pump is hot', 'Pump is on fire']) {
    await after(20 * second)
    confirm(anna)
    send(hour, { body })
  }
  await after(10 * second)
  send(hour, { body: 'Pump has stopped' })
  expect(await around(20 * second, ([{ routing }]) => routing.fallback)).toEqual([undefined, 'not-received'])
})

test('a receipt from before a silence does not count after it', async () => {
  const { addRole, perform, connect, confirm, send, after, around } = await runtime()
  addRole()
  perform(anna, { t: 'takeDuty', role })
  connect(anna)
  send(hour)
  confirm(anna)
  perform(olga, { t: 'silence', key: 'pump', forMs: hour, reason: 'Service' })
  await after(hour)
  expect(await around(30 * second, onDuty)).toEqual([[anna], null])
})

test('a later alarm waits only for the rest of those 30 s', async () => {
  const { addRole, perform, connect, send, after, around } = await runtime()
  addRole()
  perform(anna, { t: 'takeDuty', role })
  const disconnect = connect(anna)
  await after(hour)
  disconnect()
  await after(20 * second)
  send(hour)
  expect(await around(10 * second, onDuty)).toEqual([[anna], null])
  send(hour, { alarmKey: 'gas' })
  expect((await after(0)).map(({ routing }) => routing.onDuty)).toEqual([null, null])
})

test('a holder whose sound is blocked counts as disconnected, and a restart renews the wait', async () => {
  const { addRole, perform, connect, send, after, around, crash } = await runtime()
  addRole()
  perform(anna, { t: 'takeDuty', role })
  await after(hour)
  await crash()
  await after(10 * second)
  connect(anna, 'sound-blocked')
  send(hour)
  expect(await around(20 * second, onDuty)).toEqual([[anna], null])
})

test('a node without a quorum rings everyone', async () => {
  const { addRole, perform, connect, send, after, isolate } = await runtime()
  addRole()
  perform(anna, { t: 'takeDuty', role })
  connect(anna)
  send(hour)
  expect(onDuty(await after(5 * second))).toEqual([anna])
  isolate()
  expect(onDuty(await after(0))).toBeNull()
  // An alarm from the spool is stored before the node has noticed its recovery.
  send(hour, { alarmKey: 'fan' })
  expect(onDuty((await after(250)).slice(1))).toEqual([anna])
})

const spooledFault = { priority: 'urgent', ack: { withinMs: second, from: 'any' } }

test('an unstored alarm rings everyone from the end of a silence, and does not escalate', async () => {
  const { addRole, setPolicy, perform, connect, spool, after, around, ringing } = await runtime()
  setPolicy({ steps: [step(0)] })
  addRole()
  perform(anna, { t: 'takeDuty', role })
  connect(anna)
  perform(olga, { t: 'silence', key: 'pump', forMs: 20 * second, reason: 'Repair' })
  spool(spooledFault)
  expect(await around(20 * second, () => ringing(cara).length)).toEqual([0, 1])
  expect(await after(hour)).toEqual([])
  spool()
  expect(ringing(cara)).toEqual([])
})

test('an unstored alarm that is over rings until someone at the isolated node has received it', async () => {
  const { confirm, spool, after, around, ringing, isolate } = await runtime()
  isolate()
  spool(spooledFault, { priority: 'normal', allClear: true })
  await after(hour)
  confirm(anna)
  expect(await around(15 * second, () => ringing(anna).length)).toEqual([1, 0])
})

test('a user is rung only for the last step of an alarm that waits for them', async () => {
  const { setPolicy, send, after, ringing } = await runtime()
  setPolicy({ steps: [0, 10 * second].map((afterMs) => ({ afterMs, people: [], channels: [channel] })) })
  send(10 * second)
  const steps = []
  for (const ms of [0, 10 * second, 10 * second]) {
    await after(ms)
    steps.push(ringing(anna).map(({ alarm }) => (alarm.escalates === null ? 'original' : alarm.step)))
  }
  expect(steps).toEqual([['original'], [1], [2]])
})

test('a taken alarm rings again after its time to clear', async () => {
  const { setPolicy, perform, send, after, around } = await runtime()
  setPolicy({ clearWithinMs: 90 * second })
  const { seq } = send(hour)
  await after(second)
  perform(anna, { t: 'acknowledge', seq })
  await after(70 * second)
  expect(await around(20 * second, count)).toEqual([0, 1])
})

test('a cleared alarm rings for 15 s once a device confirms it, and not again after a crash', async () => {
  const { perform, connect, confirm, send, after, around, crash } = await runtime()
  connect(anna)
  send(hour)
  perform(olga, { t: 'send', body: 'Pump runs', alarmKey: 'pump', allClear: true })
  expect(isHeard(await after(hour))).toBe(false)
  confirm(anna)
  expect(await around(15 * second, isHeard)).toEqual([false, true])
  await crash()
  expect(isHeard(await after(0))).toBe(true)
})

test('waiting, overdue and silenced alarms are not examined while nothing is due', async () => {
  const { setPolicy, perform, send, after } = await runtime()
  setPolicy({ steps: [step(0)] })
  perform(olga, { t: 'silence', key: 'door', forMs: hour, reason: 'Painting' })
  for (const [alarmKey, withinMs] of Object.entries({ pump: hour, gas: second, door: hour }))
    send(withinMs, { alarmKey })
  for (const ms of [second, second, second]) await after(ms)
  using route = vi.spyOn(AlarmRouter.prototype, 'route')
  using ageMs = vi.spyOn(AlarmAges.prototype, 'ageMs')
  expect(count(await after(50 * second))).toBe(4)
  expect([route.mock.calls, ageMs.mock.calls]).toEqual([[], []])
})

test('a delay outlasts a restart, and the deadline counts from its end', async () => {
  const { setPolicy, send, after, around, crash } = await runtime()
  setPolicy({ steps: [step(0)] })
  send(10 * second, { fault: { delayMs: 60 * second } })
  await after(20 * second)
  await crash()
  expect(await around(40 * second, isSilenced)).toEqual([true, false])
  expect(await around(10 * second, count)).toEqual([1, 2])
})
