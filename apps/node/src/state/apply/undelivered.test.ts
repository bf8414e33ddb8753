import { expect, test } from 'vitest'
import { commandTypes } from '../commands.ts'
import { idOf, TestMachine } from '../machine-fixture.ts'

const channel = idOf('c', 1)
const anna = { id: idOf('p', 2), name: 'p2', remote: '' }
const left = (id: string, from = anna.id) => ({
  from,
  channel,
  id,
  body: `text of ${id}`,
  priority: 0,
  at: 5,
})
const undelivered = (machine: TestMachine, ...messages: ReturnType<typeof left>[]) =>
  machine.control('message.setAside', { node: 'kaldvik-2', messages })
const waiting = (machine: TestMachine) =>
  machine.db.prepare('SELECT clientId FROM set_aside ORDER BY clientId').pluck().all()

test('a message waits for its sender once, and goes when they have decided', () => {
  using machine = new TestMachine().setUp().populate()
  expect(undelivered(machine, left('a'), left('b'))).toEqual({ value: 2 })
  expect(undelivered(machine, left('a'), left('b'))).toEqual({ value: 0 })
  const ben = { id: idOf('p', 3), name: 'p3', remote: '' }
  expect(machine.control('message.settle', { ids: ['a'] }, ben)).toEqual({ value: 0 })
  expect(machine.control('message.settle', { ids: ['a'] }, anna)).toEqual({ value: 1 })
  expect(waiting(machine)).toEqual(['b'])
})

test('what was stored after all, or is of nobody any more, is not set aside', () => {
  using machine = new TestMachine().setUp().populate()
  const no = machine.db.prepare('SELECT no FROM person WHERE id = ?').pluck().get(anna.id)
  machine.apply([[commandTypes.message, 1, no, 'sent-again', 'hello', 0, null]])
  expect(undelivered(machine, left('sent-again'), left('x', idOf('p', 99)))).toEqual({ value: 0 })
  undelivered(machine, left('a'))
  machine.control('person.eraseAndKeepName', { id: anna.id })
  expect(waiting(machine)).toEqual([])
})

test('an undelivered message stores its operation', () => {
  using machine = new TestMachine().setUp().populate()
  const message = { ...left('a'), operation: { t: 'send', allClear: true } }
  expect(undelivered(machine, message)).toEqual({ value: 1 })
  expect(machine.db.prepare('SELECT operation FROM set_aside').pluck().get()).toBe(
    '{"t":"send","allClear":true}',
  )
})
