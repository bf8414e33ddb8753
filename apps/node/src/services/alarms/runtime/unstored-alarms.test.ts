import Database from 'better-sqlite3'
import { expect, test } from 'vitest'
import { TestClock } from '../../../trust/clock-fixture.ts'
import { UnstoredAlarms } from './unstored-alarms.ts'

/** Whether a fault that arrives at 3 s is listed, if the same fault was stored at 1 s and an all-clear later. */
function isListed(clearedKey, clearedAt) {
  const db = new Database(':memory:')
  db.exec('CREATE TABLE message (key INTEGER PRIMARY KEY, sender, clientId, at, data)')
  const insert = db.prepare('INSERT INTO message VALUES (NULL, 1, ?, ?, ?)')
  insert.run('in.s.0.fault', 1000, JSON.stringify({ alarmKey: 'battery\nfault' }))
  insert.run('in.s.1.clear', clearedAt, JSON.stringify({ alarmKey: clearedKey, allClear: true }))
  const unstored = new UnstoredAlarms({
    db,
    clock: new TestClock(),
    directory: { channels: new Map(), people: new Map([['p_1', { no: 1 }]]) },
    standing: { mode: 'single', peers: null, home: null },
  })
  const copy = { prefix: 'in.s', suffix: 'fault', since: 0 }
  unstored.setOwn({
    alarms: [{ id: 'a', channel: 'c_1', from: 'p_1', at: 3000, rings: true, text: 'On battery', copy }],
    omitted: [],
  })
  unstored.update()
  db.close()
  return !unstored.isEmpty
}

test('a fault that returns just after its all-clear is listed', () => {
  expect(isListed('battery', 2000)).toBe(true)
})

test('a stored copy hides it if the all-clear came later or is for another fault', () => {
  expect([isListed('battery', 4000), isListed('overload', 2000)]).toEqual([false, false])
})
