import { expect, test } from 'vitest'
import { idOf, owner, sequenceFault, TestMachine } from '../machine-fixture.ts'
import { pastTimes, spans } from '../restamp.ts'

const dayMs = 86_400_000
const now = Date.UTC(2026, 10, 23, 12)
const later = now + 14 * 365 * dayMs
const anna = idOf('p', 2)

const control = (name: string, payload: unknown) => [4, name, owner, payload]

test('regression: a state that a clock stamped 14 years ahead goes back to the right time, and says so', () => {
  using machine = new TestMachine().setUp().populate()
  machine.apply([[0, 2, 2, 'before', 'hello', 0, null]], now)
  const session = { personId: anna, tokenHash: 'h', deviceId: null, userAgent: '', remote: '' }
  machine.apply(
    [
      [0, 2, 2, 'ahead', 'hello', 0, null],
      control('session.create', { ...session, id: idOf('s', 7), expiresAt: later + 30 * dayMs }),
    ],
    later,
  )
  const right = now + dayMs
  const { at, outcomes } = machine.apply([control('time.confirm', { at: right })], later + 1000)
  expect([at, outcomes]).toEqual([right, [{ value: null }]])
  machine.restart()
  const { directory } = machine.machine
  expect(directory.sessions.get(idOf('s', 7))).toMatchObject({
    createdAt: right,
    expiresAt: right + 30 * dayMs,
  })
  const times = machine.db.prepare(
    "SELECT at FROM message WHERE clientId IN ('before', 'ahead') ORDER BY key",
  )
  expect(times.pluck().all()).toEqual([now, right])
  expect(machine.apply([[0, 2, 2, 'after', 'hello', 0, null]], right + 5).at).toBe(right + 5)
  expect(sequenceFault(machine.db)).toBeNull()
  const event = machine.db
    .prepare("SELECT event FROM audit_event WHERE action = 'time.set-back'")
    .pluck()
    .get()
  expect(JSON.parse(String(event))).toMatchObject({ at: right, detail: { before: later + 1000, entries: 1 } })
})

test('a person who confirms the time moves no entry when the state is right', () => {
  using machine = new TestMachine().setUp().populate()
  machine.apply([[0, 2, 2, 'one', 'hello', 0, null]], now)
  machine.apply([control('time.confirm', { at: now - 1000 })], now)
  expect(machine.db.prepare("SELECT at FROM message WHERE clientId = 'one'").pluck().get()).toBe(now)
  expect(machine.db.prepare('SELECT action FROM audit_event ORDER BY seq DESC').pluck().get()).toBe(
    'time.confirmed',
  )
})

test('correcting the time deletes device connections that began later, and moves later ends back', () => {
  using machine = new TestMachine().setUp()
  const insert = machine.db.prepare("INSERT INTO device_connection VALUES ('d', ?, ?, '', '', '', '')")
  for (const startedAt of [now, later - 2, later - 1]) insert.run(startedAt, later)
  machine.apply([control('time.confirm', { at: later })], later)
  machine.apply([control('time.confirm', { at: now + dayMs })], later + 1000)
  expect(machine.db.prepare('SELECT startedAt, endedAt FROM device_connection').all()).toEqual([
    { startedAt: now, endedAt: now + dayMs },
  ])
})

test('every column of the state that holds a time is known to the way back, or stays on purpose', () => {
  using machine = new TestMachine()
  const stay = [
    'device.expiresAt',
    'audit_event.at',
    'checkpoint.at',
    'message.at',
    'message.writtenAt',
    'applied.at',
    // The next `duty.record` deletes the later periods.
    'duty_period.startedAt',
    'duty_period.endedAt',
    // It only tells 1 setting of the interval from the next.
    'source.heartbeatSetAt',
  ]
  const known = [
    ...pastTimes.flatMap(({ table, columns }) => columns.map((column) => `${table}.${column}`)),
    ...spans.map((table) => `${table}.expiresAt`),
    'person.lockedUntil',
    ...stay,
  ]
  const columns = machine.db
    .prepare(
      "SELECT t.name || '.' || c.name FROM sqlite_schema t JOIN pragma_table_info(t.name) c WHERE t.type = 'table' AND t.name NOT LIKE '\\_%' ESCAPE '\\'",
    )
    .pluck()
    .all() as string[]
  expect(columns.filter((name) => /\.at$|At$|Since$|Until$/.test(name)).toSorted()).toEqual(known.toSorted())
})
