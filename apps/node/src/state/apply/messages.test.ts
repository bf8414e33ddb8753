import { expect, test } from 'vitest'
import { commandTypes } from '../commands.ts'
import { messageKey } from '../keys.ts'
import { idOf, sequenceFault, TestMachine } from '../machine-fixture.ts'
import { operationOf, operationText } from '../operations/codec.ts'
import { maxPins } from './messages.ts'

const channel = idOf('c', 1)
const [anna, ben] = [2, 3].map((n) => ({ id: idOf('p', n), name: `p${n}`, remote: '' }))
const pinsOf = (machine: TestMachine) => machine.db.prepare('SELECT key FROM pin ORDER BY key').pluck().all()
const pin = (machine: TestMachine, seq: number, pinned = true, actor = anna) =>
  machine.control('message.pin', { channel, seq, pinned }, actor)

test('a member pins and unpins; what is so already is no event', () => {
  using machine = new TestMachine().setUp().populate()
  expect(pin(machine, 1)).toEqual({ value: null })
  expect(pin(machine, 1, true, ben)).toEqual({ value: null })
  expect(pinsOf(machine)).toEqual([messageKey(1, 1)])
  expect(pin(machine, 1, false, ben)).toEqual({ value: null })
  expect(pinsOf(machine)).toEqual([])
  const events = machine.db
    .prepare("SELECT action, actor FROM audit_event WHERE action LIKE 'message.%'")
    .all()
  expect(events).toEqual([
    { action: 'message.pinned', actor: anna?.id },
    { action: 'message.unpinned', actor: ben?.id },
  ])
})

test('regression: deleting a pinned message between others of its batch unpins it and keeps the sequence', () => {
  using machine = new TestMachine().setUp().populate()
  pin(machine, 1)
  const { outcomes, effects } = machine.apply([
    [commandTypes.message, 1, 1, 'before', 'hello', 0, null],
    [commandTypes.delete, 1, 1, 'gone', 1],
    [commandTypes.message, 1, 1, 'after', 'hello', 0, null],
  ])
  expect(outcomes).toEqual([3, { value: { seq: 4 } }, 5])
  expect(pinsOf(machine)).toEqual([])
  expect(effects).toContainEqual({ e: 'changed', kind: 'channel', id: channel })
  expect(sequenceFault(machine.db)).toBeNull()
})

test('retention takes a pin away with its message', () => {
  using machine = new TestMachine().setUp().populate()
  for (const seq of [1, 2]) pin(machine, seq)
  machine.control('channel.expire', { id: channel, floor: 2 })
  expect(pinsOf(machine)).toEqual([messageKey(1, 2)])
})

test('only messages that are there are pinned, and so many in a channel', () => {
  using machine = new TestMachine().setUp().populate()
  machine.apply([
    [commandTypes.delete, 1, 1, 'gone', 1],
    ...Array.from({ length: maxPins }, (_, i) => [commandTypes.message, 1, 1, `m${i}`, 'hello', 0, null]),
  ])
  expect(pin(machine, 1)).toMatchObject({ refused: ['conflict', expect.any(String)] })
  expect(pin(machine, 3)).toMatchObject({ refused: ['not-found', expect.any(String)] })
  for (let i = 0; i < maxPins; i += 1) expect(pin(machine, 4 + i)).toEqual({ value: null })
  expect(pin(machine, 2)).toMatchObject({ refused: ['too-many', expect.any(String)] })
})

test('an edit that has waited on a device does not replace a later one', () => {
  using machine = new TestMachine().setUp().populate()
  const perform = (frame) =>
    machine.apply([JSON.parse(operationText(operationOf({ channel, ...frame }, 1, 2)))])
  const body = () =>
    machine.db.prepare('SELECT body FROM message WHERE key = ?').pluck().get(messageKey(1, 3))
  perform({ t: 'send', id: 'a', body: 'first' })
  perform({ t: 'edit', id: 'b', seq: 3, body: 'second', seen: 3 })
  expect(body()).toBe('second')
  const { outcomes } = perform({ t: 'edit', id: 'c', seq: 3, body: 'stale', seen: 3 })
  expect([JSON.stringify(outcomes), body()]).toEqual([expect.stringContaining('edited elsewhere'), 'second'])
})
