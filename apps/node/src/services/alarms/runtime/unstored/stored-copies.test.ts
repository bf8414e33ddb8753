import Database from 'better-sqlite3'
import { expect, onTestFinished, test } from 'vitest'
import { TestClock } from '../../../../trust/clock-fixture.ts'
import { StoredCopies } from './stored-copies.ts'

const copy = { prefix: 'in.s', suffix: 'fault', since: 0 }
const report = { id: 'a', channel: 'c_1', from: 'p_1', at: 3000, rings: true, text: 'On battery', copy }

function setUp() {
  const db = new Database(':memory:')
  onTestFinished(() => db.close())
  db.exec('CREATE TABLE message (key INTEGER PRIMARY KEY, sender, clientId, at, data)')
  const channel = { head: 0 }
  const directory = { channels: new Map([['c_1', channel]]), people: new Map([['p_1', { no: 1 }]]) }
  const store = (id, at, data = {}) => {
    db.prepare('INSERT INTO message VALUES (NULL, 1, ?, ?, ?)').run(id, at, JSON.stringify(data))
    channel.head += 1
  }
  return { store, copies: new StoredCopies({ db, clock: new TestClock(), directory }) }
}

/** Whether a fault that arrives at 3 s is listed, if the same fault was stored at 1 s and an all-clear later. */
function isListed(clearedKey, clearedAt) {
  const { store, copies } = setUp()
  store('in.s.0.fault', 1000, { alarmKey: 'battery\nfault' })
  store('in.s.1.clear', clearedAt, { alarmKey: clearedKey, allClear: true })
  return copies.update([report]).length > 0
}

test('a fault that returns just after its all-clear is listed', () => {
  expect(isListed('battery', 2000)).toBe(true)
})

test('a stored copy hides it if the all-clear came later or is for another fault', () => {
  expect([isListed('battery', 4000), isListed('overload', 2000)]).toEqual([false, false])
})

test('a message is reported once, also if it has its sender’s ID and arrives after the report has left the list', () => {
  const { store, copies } = setUp()
  const stored = []
  copies.onStored((id, message) => stored.push([id, message.id]))
  copies.update([{ ...report, copy: { ...copy, id: 'ups-7' } }])
  copies.update([])
  store('ups-7', 9000)
  copies.update([])
  copies.update([])
  expect(stored).toEqual([['p_1 a', 'ups-7']])
})
