import { expect, test } from 'vitest'
import { commandTypes, systemActor } from '../commands.ts'
import { idOf, owner, sequenceFault, type TestMachine } from '../machine-fixture.ts'
import { machinePool } from '../machine-pool-fixture.ts'
import { encodeOperation, operationOf } from '../operations/codec.ts'
import { noticeKeptMs } from './access-notices.ts'

// Olga (1) manages the private channel 1, in which anna (2) is a member, and the announcement channel 3.
const [anna, eva, fred, channel] = [idOf('p', 2), idOf('p', 6), idOf('p', 7), idOf('c', 1)]
const operator = { id: eva, name: 'eva', remote: '' }
const refused = { refused: ['forbidden', expect.any(String)] }

const facility = machinePool((machine) => {
  machine.setUp().populate()
  for (const [id, name, role] of [
    [eva, 'eva', 'operator'],
    [fred, 'fred', 'member'],
  ])
    machine.control('person.add', { id, name, displayName: name, role, kind: 'person', passwordHash: null })
})

const add = (machine: TestMachine, person: string, actor = operator) =>
  machine.control('channel.addMembers', { id: channel, members: [person], groups: [] }, actor)
const appoint = (machine: TestMachine, person: string, actor = operator) =>
  machine.control('channel.setMemberRole', { id: channel, person, role: 'manager' }, actor)
const notices = (machine: TestMachine) =>
  machine.db.prepare('SELECT body FROM message WHERE kind = 3 ORDER BY key').pluck().all()
const membership = (machine: TestMachine, no: number) =>
  machine.machine.directory.channels.get(channel)?.members.get(no)
let operations = 0
function perform(machine: TestMachine, personNo: number, frame: object) {
  const operation = operationOf({ channel, id: `op${operations++}`, ...frame } as never, 1, personNo)
  return machine.apply([encodeOperation(operation)]).outcomes[0]
}
const joined = 'Joined by the role Operator; reads from here on.'

test('every way in which staff enter or open a private channel by role posts a notice', () => {
  using machine = facility()
  add(machine, eva)
  appoint(machine, eva)
  appoint(machine, eva)
  add(machine, fred)
  appoint(machine, fred)
  machine.control('group.create', { id: idOf('g', 2), name: 'temps', description: '', members: [] })
  for (const _repeat of [1, 2])
    machine.control('channel.addMembers', { id: channel, members: [], groups: [idOf('g', 2)] }, operator)
  machine.control('channel.setDefault', { id: idOf('c', 3), isDefault: true, addEveryone: true }, operator)
  expect(notices(machine)).toEqual([
    joined,
    'By the role Operator: became a manager of this channel.',
    'By the role Operator: added fred. Who is new reads from here on.',
    'By the role Operator: made fred a manager of this channel.',
    'By the role Operator: opened this channel to the future members of @temps.',
    'By the role Operator: made this a default channel, which new people join.',
    'By the role Operator: joined, and added fred. Who is new reads from here on.',
  ])
})

test("an erasure removes a person's name from the notices", () => {
  using machine = facility()
  add(machine, fred)
  appoint(machine, fred)
  machine.control('person.eraseAndKeepName', { id: fred })
  expect(notices(machine)).toEqual([
    'By the role Operator: added Erased person. Who is new reads from here on.',
    'By the role Operator: made Erased person a manager of this channel.',
  ])
  expect(machine.db.prepare("SELECT key FROM message WHERE instr(data, 'fred')").all()).toEqual([])
})

test('an appointed manager, and staff in an open channel, cause no notice', () => {
  using machine = facility()
  add(machine, eva, owner)
  appoint(machine, eva, owner)
  add(machine, fred)
  appoint(machine, fred)
  const open = idOf('c', 2)
  machine.control('channel.addMembers', { id: open, members: [eva], groups: [] }, operator)
  machine.control('channel.setMemberRole', { id: open, person: eva, role: 'manager' }, operator)
  expect([notices(machine), membership(machine, 7)?.from]).toEqual([[], 1])
})

test.each([0, 3])('nobody can edit or delete a notice that is stored with the kind %i', (kind) => {
  using machine = facility()
  add(machine, eva)
  machine.db.prepare("UPDATE message SET kind = ? WHERE clientId LIKE 'added-%'").run(kind)
  for (const personNo of [6, 1])
    for (const frame of [{ t: 'delete' }, { t: 'edit', body: 'Hello' }])
      expect(perform(machine, personNo, { ...frame, seq: 3 })).toHaveProperty('refused')
  const stored = machine.db.prepare("SELECT kind, body FROM message WHERE clientId LIKE 'added-%'").all()
  expect(stored).toEqual([{ kind, body: joined }])
})

test('a message can neither pose as a stored notice nor suppress a notice by taking its ID', () => {
  using machine = facility()
  add(machine, eva)
  const send = { t: 'send', priority: 'normal' }
  expect(perform(machine, 2, { ...send, id: 'added-1-1', body: joined })).toEqual(refused)
  perform(machine, 2, { ...send, id: 'added-1-1', body: 'Hello' })
  expect(perform(machine, 2, { t: 'edit', seq: 4, body: joined })).toEqual(refused)
  const auditSeq = machine.db.prepare<[], number>('SELECT max(seq) FROM audit_event').pluck().get() ?? 0
  for (const seq of [auditSeq, auditSeq + 1])
    perform(machine, 6, { ...send, id: `added-${seq}-1-7`, body: 'Hi' })
  expect(add(machine, fred)).toEqual({ refused: ['conflict', expect.any(String)] })
  expect(membership(machine, 7)).toBeUndefined()
})

test('a self-appointed manager acts by role until someone else appoints them', () => {
  using machine = facility()
  add(machine, eva, owner)
  appoint(machine, eva)
  machine.machine.load()
  add(machine, fred)
  expect(membership(machine, 7)?.from).toBe(4)
  expect(perform(machine, 6, { t: 'delete', seq: 1 })).toEqual(refused)
  const steps = [{ afterMs: 0, people: [anna], channels: [] }]
  const newSender = { id: idOf('p', 9), name: 'holdfast-alarms' }
  machine.control('alarmPolicy.set', { channel, newSender, steps, templates: [] }, operator)
  expect(machine.machine.directory.settings.get(`alarms.policy.${channel}`).authors).toMatchObject({
    [anna]: { byRole: eva },
  })
  appoint(machine, eva, owner)
  expect(perform(machine, 6, { t: 'delete', seq: 1 })).not.toHaveProperty('refused')
})

test('a self-appointed manager loses the channel together with the staff role', () => {
  using machine = facility()
  add(machine, eva)
  appoint(machine, eva)
  machine.control('person.setRole', { id: eva, role: 'member' })
  expect(add(machine, fred)).toEqual(refused)
})

test('regression: a short retention removes the messages, but the notices only after their minimum time', () => {
  using machine = facility()
  const dayMs = 86_400_000
  add(machine, eva)
  add(machine, fred)
  const kept = machine.db.prepare('SELECT body, at AS writtenAt FROM message WHERE kind = 3').all()
  const postedAt = machine.db.prepare('SELECT max(at) FROM message').pluck().get() as number
  perform(machine, 2, { t: 'send', body: 'added- is no way to keep a message', id: 'added-1-1' })
  machine.db.prepare('UPDATE channel SET retentionDays = 1 WHERE id = ?').run(channel)
  machine.restart()
  const remainingAt = (at: number) => {
    for (const node of machine.machine.directory.nodes.keys())
      machine.control('time.tell', { node, now: at, certain: at }, systemActor)
    machine.apply([[commandTypes.control, 'channel.expire', systemActor, { id: channel, floor: 1000 }]], at)
    return machine.db.prepare('SELECT body, writtenAt FROM message WHERE key >> 32 = 1 ORDER BY key').all()
  }
  expect(kept).toHaveLength(2)
  expect(remainingAt(postedAt + 2 * dayMs)).toEqual(kept)
  expect(remainingAt(postedAt + noticeKeptMs - dayMs)).toEqual(kept)
  expect(remainingAt(postedAt + noticeKeptMs + dayMs)).toEqual([])
  expect(sequenceFault(machine.db)).toBeNull()
})
