import { expect, test } from 'vitest'
import { commandTypes } from '../commands.ts'
import type { ImportedEntry } from '../imports/import-entries.ts'
import { messageKey } from '../keys.ts'
import { idOf, ownerId, TestMachine } from '../machine-fixture.ts'

const importId = 'n_1.i_1'
const [anna, channelId] = [idOf('p', 2), idOf('c', 1)]
const annaActor = { id: anna, name: 'anna', remote: '' }

/** Olga is person 1, anna person 2, and the unfinished channel has the number 1. */
function importing(kind: 'open' | 'group' = 'group'): TestMachine {
  const machine = new TestMachine().setUp()
  const people = [{ id: anna, name: 'anna', displayName: 'Anna', look: 'a', isSuspended: false }]
  machine.control('import.addPeople', { importId, people })
  machine.control('import.addChannels', {
    importId,
    channels: [{ id: channelId, kind, name: 'ops', topic: '' }],
  })
  return machine
}

const message = (clientId: string, at: number, more: Partial<ImportedEntry> = {}): ImportedEntry => ({
  ...{ kind: 'message', channelNo: 1, personNo: 2, clientId, at, body: clientId },
  ...more,
})
const add = (machine: TestMachine, ...entries: unknown[]) => machine.control('import.addEntries', { entries })
const finish = (machine: TestMachine, members: string[]) =>
  machine.control('import.finishChannels', {
    importId,
    channels: [{ id: channelId, members, managers: [], isArchived: false }],
  })
const rows = ({ db }: TestMachine, sql: string) => db.prepare(sql).raw().all()

test('times never decrease within a channel and never lie in the future', () => {
  using machine = importing()
  add(machine, message('a', 500), message('b', 400), message('c', 9_000_000))
  expect(rows(machine, 'SELECT at, writtenAt FROM message ORDER BY key')).toEqual([
    [500, null],
    [500, 400],
    [machine.machine.at, null],
  ])
})

test('a repeated command adds nothing, and a refusal concerns only its entry', () => {
  using machine = importing()
  const entries = [
    message('a', 1),
    message('r', 2, { kind: 'reaction', body: '👍', target: [2, 'missing'] }),
    message('b', 3, { target: [2, 'a'] }),
    message('p', 1, { kind: 'pin', target: [2, 'a'] }),
  ]
  for (const _ of [1, 2])
    expect(add(machine, ...entries)).toEqual({ value: [[1, 'Its message was not imported or was deleted.']] })
  expect(rows(machine, 'SELECT body, target FROM message ORDER BY key')).toEqual([
    ['a', null],
    ['b', 1],
  ])
  expect(rows(machine, 'SELECT key FROM pin')).toEqual([[messageKey(1, 1)]])
})

test('a malformed entry leaves no gap in the sequence', () => {
  using machine = importing()
  expect(add(machine, message('a', 1), { ...message('b', 2), body: {} })).toHaveProperty('refused')
  add(machine, message('c', 3))
  expect(rows(machine, 'SELECT key FROM message')).toEqual([[messageKey(1, 1)]])
})

test('nobody can join or unarchive a channel before its history is complete', () => {
  using machine = importing('open')
  expect(machine.control('channel.join', { id: channelId }, annaActor)).toHaveProperty('refused')
  expect(machine.control('channel.archive', { id: channelId, archived: false })).toHaveProperty('refused')
  finish(machine, [])
  expect(machine.control('channel.join', { id: channelId }, annaActor)).toEqual({ value: null })
})

test('an administrator cannot add anybody to a private channel before its history is complete', () => {
  using machine = importing()
  const payload = { id: channelId, members: [ownerId], groups: [] }
  expect(machine.control('channel.addMembers', payload)).toEqual({
    refused: ['conflict', expect.stringContaining('not finished')],
  })
  finish(machine, [anna])
  expect(machine.control('channel.addMembers', payload)).toEqual({ value: null })
})

test.each([
  ['helpdesk', 2],
  ['security', 2],
  ['owner', 1],
])('after a first password from the role %s, an imported person reads from message %i', (role, from) => {
  using machine = importing()
  add(machine, message('a', 1))
  finish(machine, [anna])
  const ben = { id: idOf('p', 3), name: 'ben', remote: '' }
  const people = [{ id: ben.id, name: 'ben', displayName: 'Ben', look: 'b', isSuspended: false }]
  machine.control('import.addPeople', { importId, people })
  expect(machine.control('person.setRole', { id: ben.id, role })).toEqual({ value: null })
  const password = { id: anna, passwordHash: 'y', mustChange: true, keepSession: null }
  expect(machine.control('person.setPassword', password, ben)).toEqual({ value: null })
  expect(machine.machine.directory.channels.get(channelId)?.members.get(2)?.from).toBe(from)
})

test('a later import cannot add anybody to a private channel', () => {
  using machine = importing()
  finish(machine, [anna])
  finish(machine, [anna, ownerId])
  expect(rows(machine, 'SELECT personId FROM channel_member')).toEqual([[anna]])
})

test('imported messages count as read, but hide no unread message', () => {
  using machine = importing()
  add(machine, message('a', 1))
  finish(machine, [anna, ownerId])
  machine.apply([[commandTypes.message, 1, 2, 'live', 'live', 0, null]])
  add(machine, message('b', 2))
  finish(machine, [])
  expect(rows(machine, 'SELECT personNo, read FROM mark ORDER BY personNo')).toEqual([
    [1, 1],
    [2, 3],
  ])
})

test('only an active owner imports', () => {
  using machine = importing()
  const outcome = machine.control('import.addEntries', { entries: [message('a', 1)] }, annaActor)
  expect(outcome).toEqual({ refused: ['forbidden', expect.stringContaining('no longer an active owner')] })
})
