import { expect, test } from 'vitest'
import { commandTypes } from '../commands.ts'
import { idOf, owner, TestMachine } from '../machine-fixture.ts'

// The fixture: olga (1) manages the channels; group 1 (anna, ben, cara) is in the channels 2 and 3.
const [anna, ben, cara, eva, fred] = [2, 3, 4, 6, 7].map((n) => idOf('p', n)) as [
  string,
  string,
  string,
  string,
  string,
]
const [group, channel, announcements] = [idOf('g', 1), idOf('c', 1), idOf('c', 3)]
const by = (id: string) => ({ id, name: id, remote: '' })
const done = { value: null }
const refused = { refused: ['forbidden', expect.any(String)] }

/** The fixture with eva, an operator, and fred, a member, who are in no channel. */
function facility(): TestMachine {
  const machine = new TestMachine().setUp().populate()
  for (const [id, name, role] of [
    [eva, 'eva', 'operator'],
    [fred, 'fred', 'member'],
  ] as const) {
    const person = {
      id,
      name,
      displayName: name,
      role,
      kind: 'person',
      passwordHash: null,
      mustChange: false,
    }
    expect(machine.control('person.add', person)).toEqual(done)
  }
  return machine
}

const add = (machine: TestMachine, members: string[], actor = owner, id = channel) =>
  machine.control('channel.addMembers', { id, members, groups: [] }, actor)
const readsFrom = (machine: TestMachine, personId: string, id = channel) => {
  const { people, channels } = machine.machine.directory
  return channels.get(id)?.members.get(people.get(personId)?.no ?? 0)?.from
}
const newest = (machine: TestMachine) =>
  machine.db.prepare('SELECT sender, body FROM message WHERE key / 4294967296 = 1 ORDER BY key DESC').get()

test('regression: whom a role puts into a channel, themselves too, reads from then on, and the channel is told', () => {
  using machine = facility()
  expect(add(machine, [eva], by(eva))).toEqual(done)
  // Two messages were there; the notice is the first that eva sees.
  expect(readsFrom(machine, eva)).toBe(3)
  expect(newest(machine)).toEqual({ sender: 6, body: 'Joined by the role Operator; reads from here on.' })
  expect(add(machine, [fred], by(eva))).toEqual(done)
  expect(readsFrom(machine, fred)).toBe(4)
  expect(newest(machine)).toMatchObject({ body: expect.stringContaining('added fred') })
})

test('who becomes a manager by a role shares no history; another manager does', () => {
  using machine = facility()
  add(machine, [eva], by(eva))
  const promote = { id: channel, person: eva, role: 'manager' }
  expect(machine.control('channel.setMemberRole', promote, by(eva))).toEqual(done)
  add(machine, [fred, eva], by(eva))
  expect([readsFrom(machine, eva), readsFrom(machine, fred)]).toEqual([3, 5])
  add(machine, [fred])
  expect(readsFrom(machine, fred)).toBe(1)
  expect(machine.db.prepare('SELECT count(*) AS n FROM reads_from').get()).toEqual({ n: 1 })
})

test('who left and comes back by a role has lost the past', () => {
  using machine = facility()
  add(machine, [fred])
  expect(readsFrom(machine, fred)).toBe(1)
  const gone = { id: channel, members: [fred], groups: [] }
  expect(machine.control('channel.removeMembers', gone)).toEqual(done)
  add(machine, [fred], by(eva))
  expect(readsFrom(machine, fred)).toBe(3)
})

test('regression: a group is changed only by those who may change the members of every channel that holds it', () => {
  using machine = facility()
  const join = (member: string, actor: string) =>
    machine.control('group.addMembers', { id: group, members: [member] }, by(actor))
  expect(join(fred, ben)).toEqual(refused)
  expect(machine.control('group.removeMembers', { id: group, members: [anna] }, by(ben))).toEqual(refused)
  expect(machine.control('group.remove', { id: group }, by(ben))).toEqual(refused)
  // Of one that is in no channel, helpdesk looks after the members.
  const free = { id: idOf('g', 2), name: 'free', description: '', members: [] }
  expect(machine.control('group.create', free, by(ben))).toEqual(done)
  expect(machine.control('group.addMembers', { id: free.id, members: [fred] }, by(ben))).toEqual(done)
  // An operator may; what was said before stays with those who heard it.
  machine.apply([[commandTypes.message, 3, 1, 'before', 'before fred', 0, null]])
  const { head } = machine.machine.directory.channels.get(announcements) ?? { head: 0 }
  expect(join(fred, eva)).toEqual(done)
  expect(readsFrom(machine, fred, announcements)).toBe(head + 1)
  // A manager of its channels opens them; anybody can read an open one.
  expect(join(eva, owner.id)).toEqual(done)
  expect([readsFrom(machine, eva, announcements), readsFrom(machine, eva, idOf('c', 2))]).toEqual([1, 1])
  expect(readsFrom(machine, cara, announcements)).toBe(1)
})
