import { limits } from '@holdfast/api/contract/limits'
import { expect, test } from 'vitest'
import type { SessionPayload } from '../../state/apply/session-payload.ts'
import { idOf, TestMachine } from '../../state/machine-fixture.ts'
import { Replica } from '../replica/replica.ts'
import { OfflineSessions, type OfflineSessionsOptions } from './offline-sessions.ts'
import { sessionStore } from './session-store.ts'

// The fixture: person 1 is the owner; anna is person 2, with device 1.
const [owner, anna, deviceId] = [idOf('p', 1), idOf('p', 2), idOf('d', 1)]

test('a site keeps passwords of members alone, and lets them in until its time without a line is over', async () => {
  using machine = new TestMachine().setUp().populate()
  machine.control('device.approve', {
    id: deviceId,
    certificate: { pem: 'pem', serial: '01', expiresAt: 1e15 },
  })
  const state = new Replica(machine.db)
  const store = sessionStore(state, { ended: () => {} }, idOf('e', 1))
  store.forgetPasswords()
  for (const personId of [owner, anna]) store.cachePassword({ personId, hash: 'hash' })
  let now = limits.siteSignInMs - 1
  const ask = async (name: string, question: { session: SessionPayload }) =>
    name === 'openSession' ? store.openSession({ ...question, at: now }) : store.forgetPasswords()
  const sessions = new OfflineSessions({
    store: { ask } as OfflineSessionsOptions['store'],
    clock: { now: () => now, monotonic: () => now },
    ...{ link: () => ({ isLive: false, since: 0 }), tell: () => {}, ask: async () => null },
  })
  const signIn = async (id: string) => {
    sessions.expirePasswords()
    await sessions.open(
      { id, tokenHash: id, personId: anna, deviceId, expiresAt: 1e15 } as SessionPayload,
      () => {},
    )
    return [
      state.all('SELECT id FROM person WHERE passwordHash IS NOT NULL'),
      state.all('SELECT expiresAt FROM session WHERE id = ?', id),
    ]
  }
  expect(await signIn('in time')).toEqual([[{ id: anna }], [{ expiresAt: limits.siteSignInMs }]])
  now += 2
  expect(await signIn('late')).toEqual([[], []])
})
