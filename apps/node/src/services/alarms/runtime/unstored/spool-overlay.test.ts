import { expect, onTestFinished, test } from 'vitest'
import { AlarmRows } from '../../../../state/alarms/alarm-rows.ts'
import { idOf, TestMachine } from '../../../../state/machine-fixture.ts'
import { unstoredAlarms } from './spool-overlay.ts'

const [channel, from] = [idOf('c', 1), idOf('p', 1)]
const ack = { withinMs: 60_000, from: 'any' }
const fault = (text, fields = {}) => ({
  text,
  terms: { priority: 'high', ack, alarmKey: 'pump', fault: { content: text }, ...fields },
})
const allClear = { text: 'OK', terms: { priority: 'normal', alarmKey: 'pump', allClear: true } }

function alarmsOf(reports, forwarded?) {
  const core = new TestMachine().setUp().populate()
  onTestFinished(() => core[Symbol.dispose]())
  const alarms = reports.map((each, n) => ({ id: `m${n}`, channel, from, at: n, rings: false, ...each }))
  const list = { alarms, omitted: [], forwarded }
  return [...unstoredAlarms(list, AlarmRows.of(core.db), core.machine.directory).values()]
}
const states = (...reports) => alarmsOf(reports).map(({ ref, alarm }) => `${ref.id} ${alarm.state}`)

test('spooled reports follow the state table', () => {
  expect(states(fault('Dry'), fault('Dry'))).toEqual(['m0 ringing'])
  expect(states(fault('Dry'), allClear)).toEqual(['m0 cleared'])
  expect(states(fault('Dry'), allClear, fault('Dry'))).toEqual(['m2 ringing'])
  expect(states(allClear)).toEqual([])
})

test('another text rings under a new ID, and keeps the unacknowledged one', () => {
  expect(alarmsOf([fault('Dry'), fault('Hot')])).toMatchObject([
    { ref: { id: 'm1' }, text: 'Hot', earlierTexts: ['Dry'] },
  ])
})

test('an urgent message rings', () => {
  const urgent = { text: 'Gas', terms: { priority: 'urgent' } }
  const plain = { text: 'Toner low', terms: { priority: 'normal' } }
  expect(states(urgent, plain)).toEqual(['m0 ringing'])
})

test('the readers of a channel are rung, or at a site without it those whom the core names', () => {
  expect(alarmsOf([fault('Dry')])[0].recipients).toContain(2)
  const far = (id) => ({ ...fault('Dry'), channel: id })
  const forwarded = ['c_a', 'c_b'].map((id, n) => ({ id, name: id, readers: [7 + n] }))
  expect(alarmsOf([far('c_a'), far('c_b')], forwarded).map(({ recipients }) => [...recipients])).toEqual([
    [7],
    [8],
  ])
})
