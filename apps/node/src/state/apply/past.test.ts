import { expect, test } from 'vitest'
import { commandTypes } from '../commands.ts'
import { idOf, owner, TestMachine } from '../machine-fixture.ts'

// The fixture: olga (1) is an owner, ben (3) helpdesk, anna (2) a member; both owners and anna are in channel 1.
const [anna, ben, second] = [2, 3, 4].map((n) => idOf('p', n)) as [string, string, string]
const channel = idOf('c', 1)
const by = (id: string) => ({ id, name: id, remote: '' })
const done = { value: null }
const refused = (code: string) => ({ refused: [code, expect.any(String)] })

/** Ben sets anna a password. */
function reset(): TestMachine {
  const machine = new TestMachine().setUp().populate()
  const password = { id: anna, passwordHash: 'y', mustChange: true, keepSession: null }
  expect(machine.control('person.setPassword', password, by(ben))).toEqual(done)
  return machine
}
const from = ({ machine }: TestMachine) => machine.directory.channels.get(channel)?.members.get(2)?.from

test('regression: who sets a password, signs in with it and chooses another reads nothing of before', () => {
  using machine = reset()
  const { head } = machine.machine.directory.channels.get(channel) ?? { head: 0 }
  expect(from(machine)).toBe(head + 1)
  const chosen = { id: anna, passwordHash: 'z', mustChange: false, keepSession: null }
  expect(machine.control('person.setPassword', chosen, by(anna))).toEqual(done)
  expect(from(machine)).toBe(head + 1)
})

test('regression: a recovery code that was made since does not show who it is', () => {
  using machine = reset()
  machine.control('factor.renewRecoveryCodes', { codeHashes: ['c1'] }, by(anna))
  expect(machine.control('factor.useRecoveryCode', { codeHash: 'c1' }, by(anna))).toEqual(done)
  expect(from(machine)).toBeGreaterThan(1)
})

test('somebody else confirms who has the account, not who set the password', () => {
  using machine = reset()
  const confirm = (actor: string) => machine.control('person.confirm', { id: anna }, by(actor))
  expect([confirm(anna), confirm(ben)]).toEqual([refused('forbidden'), refused('forbidden')])
  expect(confirm(owner.id)).toEqual(done)
  expect(from(machine)).toBe(1)
  expect(confirm(owner.id)).toEqual(refused('conflict'))

  const password = { id: anna, passwordHash: 'y', mustChange: true, keepSession: null }
  expect(machine.control('person.setPassword', password)).toEqual(done)
  expect(confirm(owner.id)).toEqual(refused('forbidden'))
  expect(confirm(second)).toEqual(done)
})

test('a device of before shows that it is the person; one of after does not', () => {
  using machine = new TestMachine().setUp().populate()
  const certificate = { pem: 'pem', serial: '1', expiresAt: 1 }
  const enrol = (n: number, at: number) => {
    const device = {
      ...{ id: idOf('d', n), personId: anna, name: 'x', platform: 'x' },
      ...{ thumbprint: `t${n}`, publicKey: 'k', certificate },
    }
    machine.apply([[commandTypes.control, 'device.enrol', by(anna), device]], at)
  }
  enrol(11, 20_000)
  const password = { id: anna, passwordHash: 'y', mustChange: true, keepSession: null }
  machine.apply([[commandTypes.control, 'person.setPassword', by(ben), password]], 30_000)
  enrol(12, 40_000)
  const signIn = (n: number) => {
    const session = {
      ...{ id: idOf('s', n), personId: anna, tokenHash: `s${n}`, deviceId: idOf('d', n) },
      ...{ userAgent: '', remote: '', expiresAt: 1e9 },
    }
    expect(machine.control('session.create', session, by(anna))).toEqual(done)
    return from(machine)
  }
  expect(signIn(12)).toBeGreaterThan(1)
  expect(signIn(11)).toBe(1)
})

test('where nobody else could open it, the past stays open', () => {
  using machine = new TestMachine().setUp().populate()
  for (const person of machine.machine.directory.people.values())
    if (person.id !== owner.id && person.role !== 'member')
      expect(machine.control('person.setRole', { id: person.id, role: 'member' })).toEqual(done)
  const password = { id: anna, passwordHash: 'y', mustChange: true, keepSession: null }
  expect(machine.control('person.setPassword', password)).toEqual(done)
  expect(from(machine)).toBe(1)
})
