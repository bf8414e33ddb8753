import { expect, test } from 'vitest'
import { lookHash } from '../../trust/look-alikes.ts'
import { commandTypes } from '../commands.ts'
import { idOf, owner, ownerId, TestMachine } from '../machine-fixture.ts'

// The fixture's people: 1 olga and 4 cara are owners, 3 ben is helpdesk, 2 anna and 5 dora are members, dora suspended.
const [anna, ben, cara, dora] = [2, 3, 4, 5].map((n) => idOf('p', n)) as [string, string, string, string]
const by = (id: string) => ({ id, name: id, remote: '10.0.0.1' })
const done = { value: null }
const refusedWith = (code: string) => ({ refused: [code, expect.any(String)] })

test('the last active owner stays owner, active and unerased', () => {
  using machine = new TestMachine().setUp().populate()
  expect(machine.control('person.suspend', { id: cara })).toEqual(done)
  for (const [name, more] of [
    ['person.suspend', {}],
    ['person.eraseAndKeepName', {}],
    ['person.setRole', { role: 'member' }],
  ] as const)
    expect(machine.control(name, { id: ownerId, ...more })).toEqual(refusedWith('conflict'))
  expect(machine.control('person.resume', { id: cara })).toEqual(done)
  expect(machine.control('person.setRole', { id: ownerId, role: 'member' }, by(cara))).toEqual(done)
})

test('nobody can change a person above their own role, or grant such a role', () => {
  using machine = new TestMachine().setUp().populate()
  const helpdesk = by(ben)
  const password = { passwordHash: 'y', mustChange: false, keepSession: null }
  for (const target of [ownerId, cara]) {
    expect(machine.control('person.setPassword', { id: target, ...password }, helpdesk)).toEqual(
      refusedWith('forbidden'),
    )
    expect(machine.control('person.suspend', { id: target }, helpdesk)).toEqual(refusedWith('forbidden'))
    expect(machine.control('person.update', { id: target, displayName: 'x' }, helpdesk)).toEqual(
      refusedWith('forbidden'),
    )
    expect(machine.control('person.endSessions', { id: target }, helpdesk)).toEqual(refusedWith('forbidden'))
  }
  expect(machine.control('person.setPassword', { id: anna, ...password }, helpdesk)).toEqual(done)
  expect(machine.control('person.setRole', { id: anna, role: 'owner' }, helpdesk)).toEqual(
    refusedWith('forbidden'),
  )
  const add = (role: string, id: string) =>
    machine.control(
      'person.add',
      { id, name: id, displayName: id, role, kind: 'person', passwordHash: null, mustChange: false },
      helpdesk,
    )
  expect(add('owner', idOf('p', 8))).toEqual(refusedWith('forbidden'))
  expect(add('helpdesk', idOf('p', 8))).toEqual(refusedWith('forbidden'))
  expect(add('member', idOf('p', 8))).toEqual(done)
})

test('regression: the name of an erased person is given to nobody else', () => {
  using machine = new TestMachine().setUp().populate()
  expect(machine.control('person.eraseAndKeepName', { id: anna })).toEqual(done)
  const next = { id: idOf('p', 8), displayName: 'Anna', role: 'member', kind: 'person' }
  const add = (name: string) =>
    machine.control('person.add', { ...next, name, passwordHash: null, mustChange: false })
  expect(add('anna')).toEqual(refusedWith('name-taken'))
  expect(add('annika')).toEqual(done)
})

test('regression: nobody gets a name that looks like that of an erased person', async () => {
  using machine = new TestMachine().setUp().populate()
  const add = async (id: string, name: string) => {
    const person = { id, name, displayName: name, role: 'member', kind: 'person' }
    const look = await lookHash(name)
    return machine.control('person.add', { ...person, passwordHash: null, mustChange: false, look })
  }
  const post = idOf('p', 8)
  expect(await add(post, 'post-1')).toEqual(done)
  const erased = [
    { id: anna, look: await lookHash('anna') },
    { id: post, look: await lookHash('post-1') },
  ]
  for (const person of erased) expect(machine.control('person.eraseAndKeepName', person)).toEqual(done)
  for (const name of ['аnna', 'post-l', 'post-1'])
    expect(await add(idOf('p', 9), name), name).toEqual(refusedWith('name-taken'))
  expect(await add(idOf('p', 9), 'post-2')).toEqual(done)
})

test('erasing takes the personal data and leaves the talk', () => {
  using machine = new TestMachine().setUp().populate()
  machine.apply([[commandTypes.message, 1, 2, 'mine', 'what anna said', 0, null]])
  expect(machine.control('person.eraseAndKeepName', { id: anna })).toEqual(done)
  const { directory } = machine.machine
  expect(directory.people.get(anna)).toMatchObject({
    name: 'erased-2',
    displayName: 'Erased person',
    status: 'erased',
  })
  expect(directory.peopleByName.has('anna')).toBe(false)
  expect([...directory.channelsOf(2)]).toEqual([])
  expect([...directory.devices.values()]).toEqual([])
  expect([...directory.sessions.values()]).toEqual([])
  const kept = machine.db.prepare("SELECT body FROM message WHERE clientId = 'mine'").get()
  expect(kept).toEqual({ body: 'what anna said' })
  expect(machine.control('person.update', { id: anna, displayName: 'Anna' })).toEqual(
    refusedWith('not-found'),
  )
})

test('a suspended person sends nothing, and has the same role when they return', () => {
  using machine = new TestMachine().setUp().populate()
  machine.control('channel.addMembers', { id: idOf('c', 1), members: [dora], groups: [] })
  const say = (id: string) => machine.apply([[commandTypes.message, 1, 5, id, 'hello', 0, null]]).outcomes[0]
  expect(say('a')).toEqual(refusedWith('session-ended'))
  expect(machine.control('person.resume', { id: dora })).toEqual(done)
  expect(machine.control('person.resume', { id: dora })).toEqual(refusedWith('conflict'))
  expect(say('b')).toBe(3)
})

test('names of people and groups are taken once', () => {
  using machine = new TestMachine().setUp().populate()
  const person = {
    id: idOf('p', 9),
    name: 'anna',
    displayName: 'x',
    role: 'member',
    kind: 'person',
    passwordHash: null,
    mustChange: false,
  }
  expect(machine.control('person.add', person)).toEqual(refusedWith('name-taken'))
  expect(
    machine.control('group.create', { id: idOf('g', 2), name: 'ops', description: '', members: [] }),
  ).toEqual(refusedWith('name-taken'))
  expect(
    machine.control('group.update', { id: idOf('g', 1), name: 'ops', description: 'same name' }, owner),
  ).toEqual(done)
})

test('regression: who sets a password for somebody else does not know it for long', () => {
  using machine = new TestMachine().setUp().populate()
  const { people } = machine.machine.directory
  const kept = { passwordHash: 'y', mustChange: false, keepSession: null }
  for (const actor of [by(ben), owner]) {
    expect(machine.control('person.setPassword', { id: anna, ...kept }, actor)).toEqual(done)
    expect(people.get(anna)?.mustChange).toBe(true)
  }
  const add = (n: number, kind: string, actor: typeof owner) => {
    const id = idOf('p', n)
    const person = { id, name: `new${n}`, displayName: '', role: 'member', kind, ...kept }
    expect(machine.control('person.add', person, actor)).toEqual(done)
    return people.get(id)?.mustChange
  }
  expect(add(10, 'person', by(ben))).toBe(true)
  expect(add(11, 'person', owner)).toBe(false)
  // A machine cannot choose one: who sets it can speak for it.
  expect(add(12, 'service', owner)).toBe(false)
  const service = idOf('p', 12)
  expect(machine.control('person.setPassword', { id: service, ...kept }, by(ben))).toEqual(
    refusedWith('forbidden'),
  )
  expect(machine.control('person.setPassword', { id: service, ...kept })).toEqual(done)
  expect(people.get(service)?.mustChange).toBe(false)
})

test('regression: helpdesk adds no service whose password it knows', () => {
  using machine = new TestMachine().setUp().populate()
  const add = (n: number, more: object, actor = by(ben)) => {
    const service = { id: idOf('p', n), name: `robot${n}`, displayName: 'Robot', role: 'member' }
    return machine.control('person.add', { ...service, kind: 'service', mustChange: false, ...more }, actor)
  }
  expect(add(8, { passwordHash: 'known' })).toEqual(refusedWith('forbidden'))
  expect(add(8, { passwordHash: null })).toEqual(done)
  expect(add(9, { passwordHash: 'known' }, owner)).toEqual(done)
})
