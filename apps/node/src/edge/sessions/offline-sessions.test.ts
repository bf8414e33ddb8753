import { expect, test } from 'vitest'
import type { SessionPayload } from '../../state/apply/session-payload.ts'
import { idOf, TestMachine } from '../../state/machine-fixture.ts'
import { Replica } from '../replica/replica.ts'
import { OfflineSessions, type OfflineSessionsOptions } from './offline-sessions.ts'
import { sessionStore } from './session-store.ts'

// In the fixture, anna is person 2, with device 1.
const [anna, deviceId] = [idOf('p', 2), idOf('d', 1)]

/** A site with a lease of 1,000 ms, whose copy of the state is from time 0. */
function site(machine: TestMachine) {
  machine.control('device.approve', {
    id: deviceId,
    certificate: { pem: 'pem', serial: '01', expiresAt: 1e15 },
  })
  machine.db.exec('UPDATE applied SET at = 0; DELETE FROM session')
  const store = sessionStore(new Replica(machine.db), { ended: () => {} }, idOf('e', 1))
  store.forgetPasswords()
  store.cachePassword({ personId: anna, hash: 'hash' })
  const world = { now: 0, leaseMs: 1000, isLive: false, isDiskFull: false }
  const ask = async (name: keyof typeof store, question: never) => {
    if (world.isDiskFull) throw new Error('disk full')
    return store[name](question)
  }
  const start = async () => {
    const sessions = new OfflineSessions({
      store: { ask } as OfflineSessionsOptions['store'],
      clock: { now: () => world.now, monotonic: () => world.now },
      ...{ leaseMs: () => world.leaseMs, isLive: () => world.isLive },
      ...{ onRenewed: () => {}, tell: () => {}, ask: async () => null },
    })
    await sessions.load()
    return sessions
  }
  const column = (sql: string) => machine.db.prepare(sql).pluck().all()
  const stored = () => ({
    passwords: column('SELECT id FROM person WHERE passwordHash NOT NULL'),
    expiries: column('SELECT expiresAt FROM session'),
  })
  return { world, start, stored }
}

const signIn = (sessions: OfflineSessions, id: string) =>
  sessions.open({ id, tokenHash: id, personId: anna, deviceId, expiresAt: 1e15 } as SessionPayload, () => {})

test('offline sessions and cached passwords end with the lease', async () => {
  using machine = new TestMachine().setUp().populate()
  const { world, start, stored } = site(machine)
  const sessions = await start()
  world.now = 999
  await signIn(sessions, 'in time')
  await sessions.checkLease()
  world.now = 1000
  await signIn(sessions, 'late')
  expect(stored()).toEqual({ passwords: [anna], expiries: [1000] })
  await sessions.checkLease()
  expect(stored()).toEqual({ passwords: [], expiries: [] })
})

test('an idle link and a courier renew the lease, and a restart does not change it', async () => {
  using machine = new TestMachine().setUp().populate()
  const { world, start } = site(machine)
  Object.assign(world, { now: 5000, isLive: true })
  await (await start()).checkLease()
  Object.assign(world, { now: 5500, isLive: false })
  const restarted = await start()
  expect(restarted.leaseEndsAt).toBe(6000)
  machine.db.exec('UPDATE applied SET at = 5400')
  await restarted.courierImported()
  expect([restarted.leaseEndsAt, (await start()).leaseEndsAt]).toEqual([6400, 6400])
})

test('a lease of 0 deletes the cached passwords while the link is up', async () => {
  using machine = new TestMachine().setUp().populate()
  const { world, start, stored } = site(machine)
  Object.assign(world, { leaseMs: 0, isLive: true })
  await (await start()).checkLease()
  expect(stored().passwords).toEqual([])
})

test('a session stays an offline session after a restart, and if it cannot be deleted', async () => {
  using machine = new TestMachine().setUp().populate()
  const { world, start } = site(machine)
  await signIn(await start(), 'offline')
  const restarted = await start()
  world.isDiskFull = true
  await restarted.endAll()
  expect(restarted.has('offline')).toBe(true)
})
