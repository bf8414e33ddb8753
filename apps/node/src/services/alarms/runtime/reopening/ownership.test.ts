import { expect, test } from 'vitest'
import { any, ben, facility, olga } from '../../../../../test/alarm-machine.ts'
import { idOf } from '../../../../state/machine-fixture.ts'
import { hasOwner } from './ownership.ts'

const leave = (
  channelNo,
) => `DELETE FROM channel_member WHERE channelId = '${idOf('c', channelNo)}' AND personId = '${idOf('p', ben)}';
   DELETE FROM channel_group WHERE channelId = '${idOf('c', channelNo)}';`
const setPerson = (change) => `UPDATE person SET ${change} WHERE no = ${ben};`

function setUp(remoteCore = null) {
  const w = facility()
  const isOwned = (sent) =>
    hasOwner({ directory: w.machine.machine.directory, remoteCore }, w.rows, w.alarm(sent))
  return { ...w, isOwned }
}

test.each([
  ['leaves', leave(1)],
  ['is suspended', setPerson("status = 'suspended'")],
  ['is erased', setPerson("status = 'erased'")],
  ['gets a role that cannot chat', setPerson("role = 'auditor'")],
])('a fault has no owner after its taker %s', (_, change) => {
  const { send, answer, sql, isOwned } = setUp()
  const sent = send('Pump hot')
  answer(ben, sent)
  expect(isOwned(sent)).toBe(true)
  sql(change)
  expect(isOwned(sent)).toBe(false)
})

test('anyone who has acknowledged an alarm for everyone owns it', () => {
  const { send, answer, sql, isOwned } = setUp()
  const sent = send('Pump hot', { ack: { ...any, from: 'all' } })
  for (const personNo of [ben, olga]) answer(personNo, sent)
  sql(leave(1))
  expect(isOwned(sent)).toBe(true)
})

test("the taker of an escalation needs only the escalation's channel", () => {
  const { send, escalate, answer, sql, isOwned } = setUp()
  sql(leave(1))
  const sent = send('Pump hot')
  answer(ben, escalate(sent))
  expect(isOwned(sent)).toBe(true)
  sql(leave(2))
  expect(isOwned(sent)).toBe(false)
})

test('an edge node that lacks the escalation judges its taker by their account', () => {
  const { send, escalate, answer, sql, isOwned } = setUp({})
  const sent = send('Pump hot')
  answer(ben, escalate(sent))
  sql(`${leave(1)} DELETE FROM alarm WHERE channelNo = 2`)
  expect(isOwned(sent)).toBe(true)
  sql(setPerson("status = 'suspended'"))
  expect(isOwned(sent)).toBe(false)
})
