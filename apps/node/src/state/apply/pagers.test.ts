import { expect, test } from 'vitest'
import { idOf, TestMachine } from '../machine-fixture.ts'
import { pagerSessionId } from '../pager-session.ts'
import { endless, sessionLife } from '../session-life.ts'

const [pager, person, session] = [idOf('d', 9), idOf('p', 2), idOf('s', 7)]
const done = { value: null }

function withPager(): TestMachine {
  const machine = new TestMachine().setUp().populate()
  const signIn = {
    personId: person,
    tokenHash: 'h',
    deviceId: null,
    userAgent: '',
    remote: '',
    expiresAt: 1e12,
  }
  machine.control('session.create', { ...signIn, id: session })
  const payload = {
    id: pager,
    name: 'phone',
    thumbprint: 'pager',
    credentialHash: 'c',
    isApproved: true,
    session,
  }
  expect(machine.control('pager.add', payload, ownerOfPager)).toEqual(done)
  return machine
}
const ownerOfPager = { id: person, name: 'person2', remote: '' }

function stateOf({ machine: { directory } }: TestMachine) {
  return [directory.devices.get(pager)?.status, directory.sessions.has(pagerSessionId(pager))]
}

test('a pager survives sign-out, a password change, suspension and 100 newer sessions', () => {
  using machine = withPager()
  const { directory } = machine.machine
  const password = { id: person, passwordHash: 'new', mustChange: false, keepSession: session }
  expect(machine.control('person.setPassword', password, ownerOfPager)).toEqual(done)
  expect(machine.control('session.end', { id: session, reason: '' })).toEqual(done)
  expect(machine.control('session.end', { id: pagerSessionId(pager), reason: '' })).toHaveProperty('refused')
  expect(machine.control('person.suspend', { id: person })).toEqual(done)
  expect(machine.control('person.resume', { id: person })).toEqual(done)
  for (let n = 100; n <= 200; n++) {
    const signIn = { personId: person, deviceId: null, userAgent: '', remote: '', expiresAt: 1e12 }
    machine.control('session.create', { ...signIn, id: idOf('s', n), tokenHash: `h${n}` })
  }
  expect(stateOf(machine)).toEqual(['approved', true])
  const credential = directory.sessions.get(pagerSessionId(pager))
  expect(credential && sessionLife(directory, credential).expiresAt).toBe(endless)
})

test.each([
  ['device.revoke', { id: pager, reason: '' }, 'revoked'],
  ['person.endSessions', { id: person }, 'revoked'],
  ['person.setPassword', { id: person, passwordHash: 'new', mustChange: true, keepSession: null }, 'revoked'],
  ['person.eraseAndKeepName', { id: person }, undefined],
] as const)('%s by an owner ends the pager together with its credential', (command, payload, status) => {
  using machine = withPager()
  expect(machine.control(command, payload)).toEqual(done)
  expect(stateOf(machine)).toEqual([status, false])
})
