import { expect, test } from 'vitest'
import { idOf, owner, TestMachine } from '../machine-fixture.ts'
import { lifeOf } from '../session-life.ts'

const anna = idOf('p', 2)
const phone = idOf('d', 1)
const annaActor = { id: anna, name: 'anna', remote: '10.0.0.7' }
const certificate = { pem: 'pem', serial: '01', expiresAt: 1e15 }

let made = 100
const session = (more: object = {}) => {
  made += 1
  const base = { personId: anna, deviceId: null, userAgent: 'Firefox', remote: '10.0.0.7', expiresAt: 1e15 }
  return { id: idOf('s', made), tokenHash: `hash-${made}`, ...base, ...more }
}
const notices = (machine: TestMachine, person = anna) =>
  machine.db.prepare('SELECT kind FROM notice WHERE personId = ? ORDER BY id').pluck().all(person)

function open(machine: TestMachine, more: object = {}): string {
  const opened = session(more)
  expect(machine.control('session.create', opened, annaActor)).toEqual({ value: null })
  return opened.id
}

test('regression: signing in again in the same browser ends the session that it had', () => {
  using machine = new TestMachine().setUp().populate()
  const first = open(machine, { browser: 'b1' })
  const elsewhere = open(machine, { browser: 'b2' })
  const again = open(machine, { browser: 'b1' })
  const { sessions } = machine.machine.directory
  expect([first, elsewhere, again].map((id) => sessions.has(id))).toEqual([false, true, true])
})

test('regression: revoking a device ends what was opened, shown or enrolled on it, and nothing else', () => {
  using machine = new TestMachine().setUp().populate()
  const key = { personId: anna, platform: '', publicKey: '{}', certificate: null }
  const inBrowser = open(machine, { browser: 'b1' })
  const tablet = { ...key, id: idOf('d', 2), name: 'tablet', thumbprint: 't2', session: inBrowser }
  machine.control('device.enrol', tablet, annaActor)
  machine.control('device.approve', { id: tablet.id, certificate })
  machine.control('device.approve', { id: phone, certificate })
  const bound = open(machine, { deviceId: tablet.id })
  const shownAtLogin = open(machine, { browser: 'b2', shownOn: tablet.id })
  const shownLater = open(machine, { browser: 'b3' })
  machine.control('session.shown', { id: shownLater, device: phone }, annaActor)
  machine.control('session.shown', { id: shownLater, device: tablet.id }, annaActor)
  const other = open(machine, { browser: 'b4', shownOn: phone })
  machine.control('device.revoke', { id: tablet.id, reason: 'lost' })
  const { sessions } = machine.machine.directory
  const all = [inBrowser, bound, shownAtLogin, shownLater, other]
  expect(all.map((id) => sessions.has(id))).toEqual([false, false, false, false, true])
})

test('regression: a thief does not make a session forget its device by enrolling others', () => {
  using machine = new TestMachine().setUp().populate()
  const stolen = open(machine, { browser: 'b1', shownOn: phone })
  const key = { personId: anna, name: 'x', platform: '', publicKey: '{}', certificate: null, session: stolen }
  for (let n = 10; n < 25; n++)
    machine.control('device.enrol', { ...key, id: idOf('d', n), thumbprint: `t${n}` }, annaActor)
  machine.control('device.revoke', { id: phone, reason: 'lost' })
  expect(machine.machine.directory.sessions.has(stolen)).toBe(false)
})

test('a session is shown on devices of its own person only', () => {
  using machine = new TestMachine().setUp().populate()
  const mine = open(machine)
  const asOwner = machine.control('session.shown', { id: mine, device: phone }, owner)
  expect(asOwner).toMatchObject({ refused: ['not-found', expect.any(String)] })
})

test('people are told of a sign-in from a new place, and not of one that they expect', () => {
  using machine = new TestMachine().setUp().populate()
  machine.control('person.endSessions', { id: anna })
  machine.db.exec('DELETE FROM notice')
  open(machine, { browser: 'b1' })
  open(machine, { browser: 'b1' })
  expect(notices(machine)).toEqual([])
  open(machine, { browser: 'b2' })
  open(machine, { userAgent: 'curl', remote: '10.6.6.6' })
  open(machine, { userAgent: 'curl', remote: '10.6.6.6' })
  expect(notices(machine)).toEqual(['sign-in', 'sign-in'])
  const first = machine.db.prepare('SELECT min(id) FROM notice').pluck().get()
  machine.control('notice.seen', { upTo: first }, annaActor)
  expect(machine.db.prepare('SELECT isSeen FROM notice ORDER BY id').pluck().all()).toEqual([1, 0])
})

test('regression: recovery codes end with a demotion and with a password that somebody else sets', () => {
  using machine = new TestMachine().setUp().populate()
  const cara = idOf('p', 4)
  const codes = () =>
    machine.db.prepare('SELECT hash FROM recovery_code WHERE personId = ?').pluck().all(cara)
  const renew = () => machine.control('auth.renewRecoveryCodes', { personId: cara, codeHashes: ['c1'] })
  renew()
  const password = { id: cara, passwordHash: 'x', mustChange: true, keepSession: null }
  machine.control('person.setPassword', password, { id: cara, name: 'cara', remote: '' })
  expect(codes()).toEqual(['c1'])
  machine.control('person.setPassword', password)
  expect([codes(), notices(machine, cara)]).toEqual([[], ['recovery-codes', 'password']])
  renew()
  machine.control('person.setRole', { id: cara, role: 'member' })
  expect(codes()).toEqual([])
  machine.control('factor.renewRecoveryCodes', { codeHashes: ['c2'] }, { id: cara, name: 'cara', remote: '' })
  machine.control('person.setRole', { id: cara, role: 'operator' })
  expect(codes()).toEqual(['c2'])
})

test('regression: a session outlives any number of edge nodes, and remembers those that there are', () => {
  using machine = new TestMachine().setUp().populate()
  const shown = open(machine)
  const ids = Array.from({ length: 240 }, (_, n) => idOf('e', n + 1))
  const [gone, kept] = [ids.slice(0, 120), ids.slice(120)]
  for (const id of ids) {
    machine.control('edge.invite', { id, name: id, hash: id, channels: null, days: null, lifeMs: 1e9 })
    machine.control('edge.shown', { edge: id, session: shown })
    if (gone.includes(id)) machine.control('edge.remove', { id, isLost: false })
  }
  expect(machine.machine.directory.sessions.get(shown)?.shownOn).toBe(`${kept.join(' ')} `)
})

test('a session that nobody uses ends, one that is bound to a device does not', () => {
  const day = 86_400_000
  const life = { createdAt: 0, expiresAt: 30 * day, usedAt: 2 * day, deviceId: null }
  const settings = { sessionDays: 30, sessionIdleDays: 7 }
  const of = (more: object) =>
    lifeOf({ ...life, ...more } as Parameters<typeof lifeOf>[0], settings).expiresAt
  expect([of({}), of({ usedAt: 28 * day }), of({ deviceId: phone })].map((at) => at / day)).toEqual([
    9, 30, 30,
  ])
})

test('regression: a shorter policy holds for sessions that are open, a longer one does not', () => {
  const day = 86_400_000
  const open = { createdAt: 0, expiresAt: 30 * day, usedAt: 0, deviceId: phone } as Parameters<
    typeof lifeOf
  >[0]
  const days = (sessionDays: number) => lifeOf(open, { sessionDays, sessionIdleDays: 7 }).expiresAt / day
  expect([days(1), days(90)]).toEqual([1, 30])
})
