import { expect, test } from 'vitest'
import { systemActor } from './commands.ts'
import { idOf, TestMachine } from './machine-fixture.ts'

const anna = idOf('p', 2)
const refused = { refused: ['forbidden', expect.any(String)] }

test('regression: no node makes somebody an owner, sets a password or puts people into channels by itself', () => {
  using machine = new TestMachine().setUp().populate()
  const bySystem = (name: string, payload: unknown) => machine.control(name, payload, systemActor)
  expect(bySystem('person.setRole', { id: anna, role: 'owner' })).toEqual(refused)
  const password = { passwordHash: 'y', mustChange: false, keepSession: null }
  expect(bySystem('person.setPassword', { id: anna, ...password })).toEqual(refused)
  const members = { id: idOf('c', 1), members: [idOf('p', 5)], groups: [] }
  expect(bySystem('channel.addMembers', members)).toEqual(refused)
  expect(bySystem('invitation.create', { id: 'iv_9', hash: 'x', lifeMs: 1000 })).toEqual(refused)
  expect(machine.machine.directory.people.get(anna)?.role).toBe('member')
})

test('a command of somebody whom the facility does not know is refused', () => {
  using machine = new TestMachine().setUp().populate()
  const stranger = { id: idOf('p', 99), name: 'olga', remote: '' }
  expect(machine.control('channel.archive', { id: idOf('c', 1), archived: true }, stranger)).toEqual(refused)
})
