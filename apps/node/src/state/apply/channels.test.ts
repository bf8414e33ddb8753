import { expect, test } from 'vitest'
import { systemActor } from '../commands.ts'
import { idOf, ownerId, TestMachine } from '../machine-fixture.ts'

const anna = idOf('p', 2)
const direct = (n: number) => ({ id: idOf('c', n), people: [ownerId, anna], retentionDays: null })

test('nobody opens a direct channel with somebody who could never read it', () => {
  using machine = new TestMachine().setUp().populate()
  for (const role of ['auditor', 'installer']) {
    expect(machine.control('person.setRole', { id: anna, role })).toEqual({ value: null })
    expect(machine.control('channel.direct', direct(90))).toEqual({
      refused: ['conflict', expect.stringContaining('cannot read messages')],
    })
  }
  expect(machine.control('person.setRole', { id: anna, role: 'member' })).toEqual({ value: null })
  const { value } = machine.control('channel.direct', direct(91)) as { value: string }
  expect(value).toMatch(/^c_/)
  // What was said before stays within reach.
  expect(machine.control('person.setRole', { id: anna, role: 'auditor' })).toEqual({ value: null })
  expect(machine.control('channel.direct', direct(92))).toEqual({ value })
})

test('a field of a channel changes only when every node knows it', () => {
  using machine = new TestMachine().setUp().populate()
  const id = idOf('c', 1)
  const updatedWith = (version: string) => {
    machine.control('node.update', { id: 'n_2', version }, systemActor)
    machine.control('channel.update', { id, topic: version, fileRetentionDays: 7 })
    return machine.machine.directory.channels.get(id)
  }
  expect(updatedWith('0.1.1')).toMatchObject({ topic: '0.1.1', fileRetentionDays: null })
  expect(updatedWith('0.2.0')).toMatchObject({ topic: '0.2.0', fileRetentionDays: 7 })
})
