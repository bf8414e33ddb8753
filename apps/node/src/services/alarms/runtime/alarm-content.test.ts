import { expect, test } from 'vitest'
import { ben, facility } from '../../../../test/alarm-machine.ts'
import { clearingFields } from '../../../state/alarms/alarm-view.ts'
import { awaitsClearing } from './reopening/reopen-time.ts'

/** The columns that the rules of 0.3.0 left empty. */
const asOf030 = `UPDATE alarm SET state = NULL, fault = NULL, earlier = NULL, revision = NULL, revisionSeq = NULL,
  textSeq = NULL, digest = NULL, reportedAt = NULL`

test('an alarm that 0.3.0 grouped shows all its faults, and asks again at its next report', () => {
  const { send, answer, text, sql } = facility()
  const [sent] = [send('Filter'), send('Ammonia'), send('Ammonia')]
  sql(asOf030)
  expect(text(sent)).toBe('Ammonia\n\nFilter')
  const next = send('Ammonia rising')
  expect([answer(ben, sent).code, answer(ben, next).code]).toEqual(['conflict', undefined])
})

test('a taken alarm of 0.3.0 has ended, and one of 0.4.0 waits to be cleared', () => {
  const { send, alarm, answer, sql, dropStates, rows, machine } = facility()
  const isUncleared = (sent) => [
    awaitsClearing(rows, alarm(sent)),
    clearingFields(machine.machine.directory, { alarm: alarm(sent) }, ben).canClear === true,
  ]
  const first = send('Pump 1')
  answer(ben, first)
  sql(asOf030)
  const second = send('Pump 2', { alarmKey: 'other' })
  answer(ben, second)
  dropStates()
  expect([first, second].map(isUncleared)).toEqual([
    [false, false],
    [true, true],
  ])
})
