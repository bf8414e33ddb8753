import { expect, test } from 'vitest'
import { any, ben, cara, facility, minute, rollCall } from '../../../../test/alarm-machine.ts'
import { awaitsClearing } from '../../../services/alarms/runtime/reopening/reopen-time.ts'
import { operationOf, operationText } from '../../operations/codec.ts'
import { reopenId, timerOf } from '../alarm.ts'
import { alarmLimits } from '../alarm-states.ts'
import { clearingFields } from '../alarm-view.ts'
import { stateIn040 } from './rules-0.4.ts'

test.each([
  ['an unchanged repeat', 29, {}, {}, true],
  ['a repeat after the timeout', 31, {}, {}, false],
  ['a late repeat of the same occurrence', 240, { occurrence: 'a' }, { occurrence: 'a' }, true],
  ['another occurrence', 0, { occurrence: 'a' }, { occurrence: 'b' }, false],
  ['another text', 0, {}, { body: 'Pump 2' }, false],
  ['a higher priority', 0, {}, { priority: 'urgent' }, false],
])('a taken alarm and %s', (_, minutes, before, after, isSilent) => {
  const { send, alarm, answer, wait, rows } = facility('0.4.0')
  answer(ben, send('Pump 1', before))
  wait(minutes * minute)
  const next = send('Pump 1', after)
  expect([stateIn040(alarm(next)), rows.message(1, next.seq).data.repeats]).toEqual(
    isSilent ? ['taken', true] : ['open', undefined],
  )
})

test('a fault that returns keeps its deadline only if it was cleared recently and unacknowledged', () => {
  const { send, alarm, answer, clear, wait } = facility('0.4.0')
  const returns = (afterMs) => {
    clear()
    wait(afterMs)
    return send('Pump 1')
  }
  const sent = [send('Pump 1'), returns(1000), returns(1000), returns(2 * minute)]
  answer(ben, sent[3])
  sent.push(returns(1000))
  const alarms = sent.map(alarm)
  expect(alarms.map(timerOf)).toEqual([0, 0, 0, 3, 4].map((n) => alarms[n].id))
  expect(alarms.map(stateIn040)).toEqual(['missed', 'missed', 'missed', 'ended', 'open'])
})

test('in a storm, different faults stay separate, and the limit expires the least urgent', () => {
  const { send, alarm, rows, sql } = facility('0.4.0')
  const sent = Array.from({ length: 30 }, (_, n) =>
    send(`Fault ${n}`, { alarmKey: undefined, priority: n === 5 ? 'normal' : 'urgent' }),
  )
  expect(alarm(send('Fault 3', { alarmKey: undefined })).seq).toBe(sent[3].seq)
  expect(rows.open()).toHaveLength(30)
  const columns = 'channelNo, senderNo, priority, at, withinMs, ackFrom, step, grouped, isMixed, reminders'
  sql(`WITH RECURSIVE n(i) AS (SELECT 31 UNION ALL SELECT i + 1 FROM n WHERE i < ${alarmLimits.openAlarms})
    INSERT INTO alarm (id, seq, ${columns}) SELECT i, 1000 + i, ${columns} FROM n, alarm WHERE seq = ${sent[0].seq}`)
  expect([send('Ammonia'), sent[0], sent[5]].map((each) => alarm(each).closed?.reason)).toEqual([
    undefined,
    undefined,
    'expired',
  ])
})

test("a drill's answers do not count for the next roll call, but survive a panel's steady repeats", () => {
  const { send, alarm, answer, wait, rows } = facility('0.4.0')
  const drill = send('Evacuate', { ack: rollCall })
  answer(ben, drill)
  const answersAfter = (ms) => {
    wait(ms)
    return rows.countAcknowledged(alarm(send('Evacuate', { ack: rollCall })).id)
  }
  expect([40_000, 40_000, 5 * minute].map(answersAfter)).toEqual([1, 1, 0])
})

test('an alarm that 0.3.0 grouped shows all its faults, and follows the new rules after the update', () => {
  const { send, alarm, answer, text, sql } = facility('0.4.0')
  sql("UPDATE node SET version = '0.3.0'")
  const [sent] = [send('Filter'), send('Ammonia', { ack: rollCall }), send('Ammonia')]
  expect(alarm(sent)).toMatchObject({ ack: any, revision: null, digest: null, reportedAt: null })
  sql("UPDATE node SET version = '0.4.0'")
  expect(text(sent)).toBe('Ammonia\n\nFilter')
  const next = send('Ammonia rising')
  expect([answer(ben, sent).code, answer(ben, next).code]).toEqual(['conflict', undefined])
})

test('an alarm that 0.3.0 closed has ended, also after a node of 0.4.0 has reopened it', () => {
  const { send, alarm, answer, clear, sql, rows, machine } = facility('0.4.0')
  const isUncleared = (sent) => [
    awaitsClearing(rows, alarm(sent)),
    clearingFields(machine.machine.directory, { alarm: alarm(sent) }, ben).canClear === true,
  ]
  sql("UPDATE node SET version = '0.3.0'")
  const old = send('Pump 1')
  answer(ben, old)
  clear()
  sql("UPDATE node SET version = '0.4.0'")
  const current = send('Pump 2', { alarmKey: 'other' })
  answer(ben, current)
  expect([old, current].map(isUncleared)).toEqual([
    [false, false],
    [true, true],
  ])

  // Replicas of both versions must apply this command of a leader that runs 0.4.0.
  const id = reopenId(alarm(old))
  const frame = { t: 'reopenAlarm', channel: old.ref.channel, id, seq: old.seq }
  machine.apply([JSON.parse(operationText(operationOf(frame, 1, cara)))], 2 * minute)
  expect(stateIn040(alarm(old))).toBe('open')
  answer(ben, old, { shown: id })
  expect([alarm(old).closed.reason, ...isUncleared(old)]).toEqual(['acknowledged', false, false])
})
