import { inEnglish } from '@holdfast/api/contract/node-text'
import { expect, test } from 'vitest'
import { reviewFindings, unassignedChannels } from '../../services/messaging/tokens/assignment-alerts.ts'
import { systemActor } from '../commands.ts'
import { revealed, seenBy } from '../concealed-names.ts'
import { idOf, owner, TestMachine } from '../machine-fixture.ts'
import { assignedChannels } from '../program-channels.ts'

const worded = (findings) => [...findings].map((each) => ({ ...each, message: inEnglish(each.message) }))
const done = { value: null }
const as = (n, name) => ({ id: idOf('p', n), name, remote: '' })
const [anna, ben, cara, otto, hedy] = [
  as(2, 'anna'),
  as(3, 'ben'),
  as(4, 'cara'),
  as(6, 'otto'),
  as(7, 'hedy'),
]
const [panel, guards, ops] = [idOf('p', 9), idOf('c', 1), idOf('g', 1)]

/** The helpdesk member ben is in the program's channel; hedy, of the helpdesk too, and the operator otto are not. */
function facility({ hasList = true, program = { can: ['post', 'device'] } } = {}) {
  const machine = new TestMachine().setUp().populate()
  const run = (name, payload, actor = owner) => expect(machine.control(name, payload, actor)).toEqual(done)
  const sql = (text) => {
    machine.db.exec(text)
    machine.machine.load()
  }
  for (const [{ id, name }, role] of [
    [otto, 'operator'],
    [hedy, 'helpdesk'],
  ])
    run('person.add', {
      id,
      name,
      displayName: name,
      role,
      kind: 'person',
      passwordHash: 'x',
      mustChange: false,
    })
  run('token.create', {
    ...{ id: panel, name: 'panel', displayName: 'Panel', channels: [guards], networks: ['10.0.0.1'] },
    ...{ token: { id: idOf('t', 1), hash: 'ab', lifeMs: null }, ...program },
  })
  if (!hasList) sql('UPDATE source SET channels = NULL')
  const { directory } = machine.machine
  let channels = 10
  return {
    [Symbol.dispose]: () => machine[Symbol.dispose](),
    ...{ machine, directory, run, sql },
    create(name, actor, { members = [], groups = [], kind = 'open' } = {}) {
      const id = idOf('c', channels++)
      run(
        'channel.create',
        { id, kind, name, topic: '', directKey: null, retentionDays: null, members, groups },
        actor,
      )
      return id
    },
    add: (id, members, actor = owner) => run('channel.addMembers', { id, members, groups: [] }, actor),
    remove: (id, members, groups = []) => machine.control('channel.removeMembers', { id, members, groups }),
    greet: (actor) =>
      machine.control(
        'channel.direct',
        { id: idOf('c', channels++), people: [actor.id, panel], retentionDays: null },
        actor,
      ),
    assigned: () =>
      assignedChannels(directory, directory.people.get(panel))
        .map(({ name }) => name)
        .sort(),
    member: (id, person) => directory.channels.get(id).members.get(directory.people.get(person.id).no),
  }
}

test('only owners and security officers assign a channel, whichever way the program gets into it', () => {
  using site = facility()
  site.greet(anna)
  site.greet(owner)
  const lounge = site.create('lounge', hedy, { members: [panel] })
  site.add(site.create('yard', otto), [panel], otto)
  site.run('group.create', { id: idOf('g', 5), name: 'trap', description: '', members: [panel] }, hedy)
  site.create('grouped', hedy, { groups: [idOf('g', 5)] })
  site.add(lounge, [anna.id])
  expect(site.assigned()).toEqual(['channel1'])
  expect(worded(unassignedChannels(site.directory))).toEqual([
    {
      level: 'warning',
      code: 'program-unassigned:panel',
      message: expect.stringContaining(': #grouped, #lounge, #yard.'),
    },
  ])

  site.add(lounge, [panel])
  site.create('gate', owner, { members: [panel] })
  site.create('hr', owner, { groups: [idOf('g', 5)] })
  site.run('group.create', { id: idOf('g', 6), name: 'devices', description: '', members: [panel] })
  site.create('staff', owner, { groups: [idOf('g', 6)] })
  expect(site.assigned()).toEqual(['channel1', 'gate', 'lounge', 'staff'])
  site.remove(lounge, [panel])
  site.add(lounge, [panel], hedy)
  expect(site.assigned()).toEqual(['channel1', 'gate', 'staff'])
  site.run('group.addMembers', { id: ops, members: [panel] })
  expect(site.assigned()).toEqual(['channel1', 'channel2', 'channel3', 'gate', 'staff'])
})

test.each([[[panel]], [[]]])(
  'an outgoing webhook forwards nothing from before the assignment; members: %s',
  (members) => {
    using site = facility({ program: { can: ['read'], pushTo: 'https://tannoy.internal/' } })
    const lounge = site.create('lounge', hedy, { members })
    const { no } = site.directory.channels.get(lounge)
    site.machine.apply([[0, no, site.directory.people.get(hedy.id).no, 'm1', 'Evacuate', 0, null]])
    site.add(lounge, [panel])
    const sql = 'SELECT delivered FROM mark WHERE channelNo = ? AND personNo = ?'
    expect(site.machine.db.prepare(sql).pluck().get(no, site.directory.people.get(panel).no)).toBe(1)
  },
)

test('the update keeps the channels that staff gave to a program, and reports the subscriptions that it closes', () => {
  using site = facility({ hasList: false })
  site.greet(anna)
  site.create('lounge', hedy, { members: [panel] })
  site.add(site.create('yard', otto), [panel], otto)
  site.create('gate', ben, { members: [panel] })
  site.create('former', cara, { members: [panel] })
  site.run('person.eraseAndKeepName', { id: cara.id })
  site.run('group.create', { id: idOf('g', 5), name: 'devices', description: '', members: [panel] })
  site.create('staff', owner, { groups: [idOf('g', 5)] })
  site.create('trap', hedy, { groups: [idOf('g', 5)] })
  site.run('person.setRole', { id: hedy.id, role: 'operator' })
  expect(site.assigned()).toEqual(['channel1', 'former', 'gate', 'lounge', 'staff', 'trap', 'yard'])

  site.run('channel.reviewMemberships', {}, systemActor)
  expect(site.assigned()).toEqual(['channel1', 'former', 'gate', 'staff', 'yard'])
  const message = expect.stringContaining(
    ': panel in a direct conversation, panel in #lounge, panel in #trap.',
  )
  expect(worded(reviewFindings(site.directory, 5000))).toEqual([
    { level: 'warning', code: 'subscriptions-closed', message },
  ])
  expect([...reviewFindings(site.directory, 31 * 86_400_000)]).toEqual([])
})

test('the update keeps a program’s only channel, even if the helpdesk added it', () => {
  using site = facility({ hasList: false })
  site.create('moved', hedy, { members: [panel] })
  site.remove(guards, [panel])
  site.run('channel.reviewMemberships', {}, systemActor)
  expect(site.assigned()).toEqual(['moved'])
})

const setRole = (site, id, { id: person }, role) => site.run('channel.setMemberRole', { id, person, role })

test.each([
  ['leaving the group', (site) => site.run('group.removeMembers', { id: ops, members: [anna.id] })],
  ['the removal of the group from the channel', (site, id) => site.remove(id, [anna.id], [ops])],
  ['the deletion of the group', (site) => site.run('group.remove', { id: ops })],
])('a channel role ends with %s, and does not return', (_, end) => {
  using site = facility()
  const cases = site.create('cases', owner, { kind: 'group', groups: [ops] })
  setRole(site, cases, anna, 'manager')
  expect(site.member(cases, anna)).toMatchObject({ role: 'manager', via: ops })
  end(site, cases)
  expect(site.member(cases, anna)).toBeUndefined()
  site.add(cases, [anna.id])
  expect(site.member(cases, anna)).toMatchObject({ role: 'member', via: null })
})

test("a group's member cannot be removed singly, and stays once added by name", () => {
  using site = facility()
  const cases = site.create('cases', owner, { kind: 'group', groups: [ops] })
  setRole(site, cases, anna, 'poster')
  expect(site.remove(cases, [anna.id])).toEqual({
    refused: ['conflict', expect.stringContaining('anna is in cases through the group ops.')],
  })
  site.add(cases, [anna.id])
  site.run('group.removeMembers', { id: ops, members: [anna.id] })
  expect(site.member(cases, anna)).toMatchObject({ role: 'poster', via: null })
})

test('the update ties earlier channel roles to their group, and reports those that have outlasted it', () => {
  using site = facility({ hasList: false })
  const cases = site.create('cases', owner, { kind: 'group', groups: [ops] })
  for (const person of [anna, ben, cara]) setRole(site, cases, person, 'manager')
  site.sql('UPDATE channel_member SET origin = NULL')
  site.add(cases, [cara.id])
  site.run('group.removeMembers', { id: ops, members: [ben.id] })
  site.run('channel.reviewMemberships', {}, systemActor)
  site.run('group.remove', { id: ops })
  expect([anna, ben, cara, owner].map((person) => site.member(cases, person)?.role)).toEqual([
    undefined,
    'manager',
    'manager',
    'manager',
  ])
  expect(worded(reviewFindings(site.directory, 5000))).toEqual([
    {
      level: 'warning',
      code: 'group-leftovers',
      message: expect.stringContaining(': someone in a private channel.'),
    },
  ])
  const sees = seenBy(site.directory.people.get(owner.id))
  const [forOwner] = [...reviewFindings(site.directory, 5000)].map(({ message }) =>
    revealed(message, site.directory, sees),
  )
  expect(inEnglish(forOwner ?? '')).toContain(': ben in #cases.')
})
