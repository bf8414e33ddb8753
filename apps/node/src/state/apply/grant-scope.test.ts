import { expect, test } from 'vitest'
import { idOf, owner, TestMachine } from '../machine-fixture.ts'

const [member, helpdesk, otherOwner] = [2, 3, 4].map((n) => idOf('p', n))
const done = { value: null }
const refused = (text: string, code = 'forbidden') => ({ refused: [code, expect.stringContaining(text)] })
const id = idOf('gr', 11)

/** @returns a way to apply commands with the new grant */
function granted(machine: TestMachine, action: string, input: unknown) {
  expect(machine.control('grant.create', { id, hash: 'h', action, input, uses: 9, lifeMs: 9e9 })).toEqual(
    done,
  )
  return (name: string, payload: unknown) => machine.control(name, payload, { ...owner, grant: id })
}

const person = (n: number, role: string, kind = 'person') => ({
  id: idOf('p', n),
  name: `new${n}`,
  displayName: 'New',
  role,
  kind,
  passwordHash: 'x',
  mustChange: false,
})

function settings(machine: TestMachine, policy: object, facility: string | null = null) {
  return { version: machine.machine.directory.settings.version('policy'), policy, facility }
}

test('a settings grant changes only the settings that it names', () => {
  using machine = new TestMachine().setUp().populate()
  const script = granted(machine, 'scope.settings', { keys: ['sessionDays'] })
  const update = (policy: object, facility?: string) =>
    script('settings.update', settings(machine, policy, facility))
  const outOfScope = refused('only these settings: sessionDays')
  expect(update({ sessionDays: 3, deviceRequired: false })).toEqual(outOfScope)
  expect(update({}, 'Renamed')).toEqual(outOfScope)
  expect(update({ sessionDays: 3 })).toEqual(done)
  expect(script('person.add', person(20, 'member'))).toEqual(refused('does not cover this operation'))
})

test('a staff grant gives and takes away only its roles and member, and never touches an owner', () => {
  using machine = new TestMachine().setUp().populate()
  // The contract refuses `owner`; the state machine does not rely on that.
  const script = granted(machine, 'scope.staff', { roles: ['operator', 'owner'] })
  const outOfScope = refused('only these roles')
  for (const role of ['owner', 'security']) {
    expect(script('person.add', person(20, role))).toEqual(outOfScope)
    expect(script('person.setRole', { id: member, role })).toEqual(outOfScope)
  }
  for (const target of [helpdesk, otherOwner])
    expect(script('person.setRole', { id: target, role: 'member' })).toEqual(outOfScope)
  expect(script('person.add', person(20, 'operator', 'service'))).toEqual(refused('not service accounts'))
  expect(script('person.setRole', { id: member, role: 'operator' })).toEqual(done)
  expect(script('person.setRole', { id: member, role: 'member' })).toEqual(done)
  expect(script('settings.update', settings(machine, { sessionDays: 3 }))).toEqual(refused('does not cover'))
})

test('a person added with a grant must change the first password', () => {
  using machine = new TestMachine().setUp().populate()
  const script = granted(machine, 'scope.staff', { roles: ['operator'] })
  expect(script('person.add', person(20, 'operator'))).toEqual(done)
  expect(machine.control('person.add', person(21, 'operator'))).toEqual(done)
  const { people } = machine.machine.directory
  expect([20, 21].map((n) => people.get(idOf('p', n))?.mustChange)).toEqual([true, false])
})

test('a retention grant sets only retention, of its channels, down to its minimum', () => {
  using machine = new TestMachine().setUp().populate()
  const script = granted(machine, 'scope.retention', { channels: [idOf('c', 1)], minDays: 30 })
  const update = (change: object, n = 1) => script('channel.update', { id: idOf('c', n), ...change })
  expect(update({ retentionDays: 29 })).toEqual(refused('no retention below 30 days'))
  expect(update({ retentionDays: 30, fileRetentionDays: 29 })).toEqual(refused('no retention below 30 days'))
  expect(update({ retentionDays: 30 }, 2)).toEqual(refused('does not cover this channel'))
  expect(update({ name: 'renamed' })).toEqual(refused('only retention'))
  expect(update({ retentionDays: 30 })).toEqual(done)
  expect(update({ retentionDays: null })).toEqual(done)
})

test('revoking a grant stops a call whose use was already counted', () => {
  using machine = new TestMachine().setUp().populate()
  const script = granted(machine, 'scope.staff', { roles: ['operator'] })
  machine.control('grant.revoke', { id })
  expect(script('person.setRole', { id: member, role: 'owner' })).toEqual(refused('revoked', 'wrong-code'))
})
