import type { Caller } from '@holdfast/api/contract/calls'
import * as fc from 'fast-check'
import { expect, test } from 'vitest'
import { FacilityTime } from '../../../log/facility-time.ts'
import type { Log } from '../../../log/log.ts'
import { Proposer } from '../../../log/proposer.ts'
import { StageTimes } from '../../../log/stage-times.ts'
import { createLogger } from '../../../platform/logger.ts'
import { commandKinds } from '../../../state/command-fixture.ts'
import { commandTypes } from '../../../state/commands.ts'
import { idOf, owner, TestMachine } from '../../../state/machine-fixture.ts'
import { machinePool } from '../../../state/machine-pool-fixture.ts'
import { TestClock } from '../../../trust/clock-fixture.ts'
import { DpopVerifier } from '../../../trust/dpop.ts'
import { newSessionToken } from '../../../trust/tokens.ts'
import { SecurityEvents } from '../../audit/security-events.ts'
import { SessionGuard } from './session-guard.ts'

const populated = machinePool()

const [anna, device, sessionId] = [idOf('p', 2), idOf('d', 1), idOf('s', 7)]
const certificate = { pem: 'pem', serial: '01', expiresAt: 1e15 }

/** A verifier that accepts every proof, and during which something else happens. */
class SlowVerifier extends DpopVerifier {
  meanwhile: () => void = () => {}
  override async verify(): ReturnType<DpopVerifier['verify']> {
    await Promise.resolve()
    this.meanwhile()
    return { thumbprint: 't9', publicJwk: { kty: 'EC', crv: 'P-256', x: '', y: '' }, at: 0 }
  }
}

/** A log without a thread: what is proposed is applied at once. */
function directLog(machine: TestMachine): Log {
  return {
    index: 0,
    revision: 0,
    chain: '',
    stages: new StageTimes(),
    propose: (command, settle) => {
      const { at } = machine.apply([JSON.parse(command)])
      settle(null, null, at)
    },
    onCommit: () => {},
    holdCheckpoints: () => {},
    admit: () => {},
    readIndex: async () => {},
    start: async () => {},
    stop: async () => {},
  }
}

test.each([
  ['the session ended', 'session.end', { id: sessionId, reason: '' }],
  ['the device was revoked', 'device.revoke', { id: device, reason: '' }],
  ['the person was suspended', 'person.suspend', { id: anna }],
])('regression: nobody gets in when %s while the proof was verified', async (_, command, payload) => {
  using machine = new TestMachine().setUp().populate()
  const { token, hash } = newSessionToken()
  machine.control('device.approve', { id: device, certificate })
  const session = {
    id: sessionId,
    personId: anna,
    tokenHash: hash,
    deviceId: device,
    userAgent: '',
    remote: '',
    expiresAt: 1e15,
  }
  const clock = new TestClock()
  machine.apply([[commandTypes.control, 'session.create', owner, session]], clock.now())
  const logger = createLogger({ level: 'silent' })
  const dpop = new SlowVerifier(clock, () => null)
  const security = new SecurityEvents({ proposer: new Proposer(directLog(machine)), logger, clock })
  const guard = new SessionGuard({
    directory: machine.machine.directory,
    dpop,
    security,
    clock: new FacilityTime({ clock, logger }),
  })
  const enter = () => guard.authenticateSocket({ token, proof: 'proof', nonce: 'nonce', remote: '127.0.0.1' })
  expect(await enter()).toMatchObject({ personId: anna, deviceId: device })
  dpop.meanwhile = () => machine.control(command, payload)
  await expect(enter()).rejects.toMatchObject({ code: expect.stringMatching(/session-ended|device-revoked/) })
})

test('a proof at an edge node counts from the second in which its account was changed', async () => {
  using machine = new TestMachine().setUp().populate()
  machine.control('device.approve', { id: device, certificate })
  const clock = new TestClock()
  const logger = createLogger({ level: 'silent' })
  const guard = new SessionGuard({
    directory: machine.machine.directory,
    dpop: new SlowVerifier(clock, () => null),
    security: new SecurityEvents({ proposer: new Proposer(directLog(machine)), logger, clock }),
    clock: new FacilityTime({ clock, logger }),
  })
  const showAfterChange = (updatedAt: number) => {
    machine.machine.directory.people.get(anna)!.updatedAt = updatedAt
    return guard.deviceAtEdge({ proof: 'made in second 0', nonce: 'nonce', isOfEntry: true })
  }
  expect(await showAfterChange(999)).toMatchObject({ id: device })
  await expect(showAfterChange(1000)).rejects.toMatchObject({ code: 'session-ended' })
})

/** Whether somebody who is admitted now could do all that they could when their connection was opened, and is nobody else. */
const isAsFree = (now: Caller | null, then: Caller): boolean =>
  now !== null &&
  now.role === then.role &&
  !(now.mustChange && !then.mustChange) &&
  !(now.deviceMissing && !then.deviceMissing)

/** What can take something from somebody who is signed in. */
const taking = [
  ...['person.setRole', 'person.suspend', 'person.resume', 'person.setPassword', 'person.endSessions'],
  ...['device.enrol', 'device.approve', 'device.revoke', 'session.end', 'session.shown', 'session.create'],
  ...['auth.recover', 'settings.update'],
].map((name) => commandKinds.get(name)!)

test('what is open goes on exactly as long as it would be admitted again with no less power', async () => {
  await fc.assert(
    fc.property(fc.array(fc.oneof(...taking), { maxLength: 30 }), async (commands) => {
      using machine = populated()
      const [ben, cara, desk] = [idOf('p', 3), idOf('p', 4), idOf('d', 2)]
      machine.control('person.endSessions', { id: anna })
      machine.control('device.approve', { id: device, certificate })
      machine.control('device.enrol', {
        id: desk,
        personId: cara,
        name: 'desk',
        platform: '',
        thumbprint: 't8',
        publicKey: '{}',
        certificate,
      })
      const guard = new SessionGuard({
        directory: machine.machine.directory,
        dpop: new SlowVerifier(new TestClock(), () => null),
        security: { refused: () => {} },
        clock: { isOver: () => false, now: () => 0 },
      })
      const admit = (token: string, proof: string | null) =>
        guard.authenticate({ token, viaCookie: false, proof, method: 'GET', path: '/' }, { remote: '' })
      const open = await Promise.all(
        [
          { personId: anna, deviceId: device },
          { personId: anna, deviceId: null, shownOn: device },
          { personId: ben, deviceId: null },
          { personId: cara, deviceId: null, shownOn: desk },
        ].map(async (place, i) => {
          const { token, hash } = newSessionToken()
          const session = {
            id: idOf('s', 1 + i),
            tokenHash: hash,
            userAgent: '',
            remote: '',
            expiresAt: 1e15,
          }
          machine.control('session.create', { ...session, ...place })
          const proof = place.deviceId === null ? null : 'proof'
          return { token, proof, caller: await admit(token, proof), isOpen: true }
        }),
      )
      for (const command of commands) {
        machine.apply([command])
        for (const each of open) {
          if (!each.isOpen) continue
          const again = await admit(each.token, each.proof).catch(() => null)
          each.isOpen = guard.judge(each.caller) === null
          expect(each.isOpen).toBe(isAsFree(again, each.caller))
        }
      }
    }),
    { numRuns: 60 },
  )
})
