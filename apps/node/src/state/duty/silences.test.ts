import { expect, test } from 'vitest'
import { anna, facility, olga } from '../../../test/alarm-machine.ts'
import { faultKeyOf } from '../alarms/alarm.ts'
import { digestOf } from '../alarms/alarm-message.ts'
import { AlarmRows } from '../alarms/alarm-rows.ts'
import { idOf } from '../machine-fixture.ts'

function setUp() {
  const w = facility()
  return {
    ...w,
    silence: (key?: string) =>
      w.perform(olga, { t: 'silence', source: idOf('p', anna), key, forMs: 3_600_000, reason: 'Work' }),
    isSilenced: (frame: object, text = 'Pump') =>
      w.rows.message(1, w.send(text, frame).seq).data.silenced === true,
    silences: () => w.machine.machine.directory.settings.get(`alarms.silences.${idOf('c', 1)}`),
    setVersion: (version: string) => w.sql(`UPDATE node SET version = '${version}'`),
  }
}

test('a silence covers its key in any case, and is replaced by one in another case', () => {
  const { silence, isSilenced, silences } = setUp()
  silence('pump 5')
  silence('PUMP 5')
  expect(silences()).toMatchObject([{ key: 'PUMP 5' }])
  const keys = ['Pump 5', 'Pump 5\n10.0.0.1', 'Pump 50']
  expect(keys.map((alarmKey) => isSilenced({ alarmKey }))).toEqual([true, true, false])
})

test('only a silence of the previous release covers its key without the syslog host and tag', () => {
  const { silence, isSilenced, setVersion } = setUp()
  setVersion('0.5.0')
  silence('unit-1 plc: pump 3\n10.0.0.1')
  expect(isSilenced({ alarmKey: 'Pump 3\n10.0.0.1' })).toBe(false)
  setVersion('0.6.0')
  silence('ward 1: pump 4')
  const keys = ['Pump 3\n10.0.0.1', 'Pump 3\n10.0.0.2', 'Pump 4']
  expect(keys.map((alarmKey) => isSilenced({ alarmKey }))).toEqual([true, false, false])
})

test.each(['k', undefined])(
  "shelving does not cover a rise of the sender's severity, with the key %s",
  (alarmKey) => {
    const { silence, isSilenced, send, alarm } = setUp()
    const report = (severity: number) => ({ alarmKey, priority: 'urgent', fault: { severity } })
    silence(faultKeyOf(alarm(send('Pump', report(4)))))
    expect([3, 4, 5].map((severity) => isSilenced(report(severity)))).toEqual([true, true, false])
  },
)

test('the summaries of a maintenance keep every text and the shortest deadline, and no shelved event joins them', () => {
  const { silence, send, rows, wait } = setUp()
  const event = (text: string, withinMs = 60_000) =>
    send(text, { alarmKey: undefined, ack: { withinMs, from: 'any' } })
  silence()
  for (let number = 1; number <= 30; number++) event(`Detector ${number}`, number === 2 ? 5000 : 60_000)
  wait(3_600_000)
  silence(`text:${digestOf({ body: 'Door ajar' }, {})}`)
  event('Door ajar')
  expect(rows.open().map(({ state, earlier, ack }) => [state, earlier.length + 1, ack.withinMs])).toEqual([
    ['ringing', 21, 5000],
    ['ringing', 9, 60_000],
    ['ringing', 1, 60_000],
  ])
})

test('a shelved fault stays quiet after a restart, although its report may be a new beginning', () => {
  const { silence, send, machine } = setUp()
  send('Fan tripped')
  silence('k')
  machine.restart()
  const { seq } = send('Fan tripped', { fault: { begins: true } })
  expect(AlarmRows.of(machine.db).message(1, seq).data.silenced).toBe(true)
})
