import { expect, test } from 'vitest'
import { idOf, owner, TestMachine } from '../machine-fixture.ts'
import { endless, sessionLife } from '../session-life.ts'

const done = { value: null }
const refused = (code: string) => ({ refused: [code, expect.any(String)] })
const [pump, group, open, announcements] = [idOf('p', 9), idOf('c', 1), idOf('c', 2), idOf('c', 3)]
const token = (n: number, lifeMs: number | null = null) => ({ id: idOf('t', n), hash: `token${n}`, lifeMs })
const program = {
  id: pump,
  name: 'pump',
  displayName: 'Pump station',
  channels: [group, announcements],
  can: ['post'],
  networks: ['10.0.1.0/24'],
  token: token(1),
}
const as = (n: number, name: string) => ({ id: idOf('p', n), name, remote: '' })
const anna = as(2, 'anna')
const ben = as(3, 'ben')

test('a program is a member that has no password, and may post where members may not', () => {
  using machine = new TestMachine().setUp().populate()
  expect(machine.control('token.create', program, anna)).toEqual(refused('forbidden'))
  expect(machine.control('token.create', { ...program, channels: [idOf('c', 9)] })).toEqual(
    refused('not-found'),
  )
  expect(machine.control('token.create', program)).toEqual(done)
  const { directory } = machine.machine
  const person = directory.people.get(pump)
  expect(person).toMatchObject({ role: 'member', kind: 'service', can: ['post'], networks: ['10.0.1.0/24'] })
  const member = (channel: string) => directory.channels.get(channel)?.members.get(person?.no ?? 0)
  expect(member(announcements)?.role).toBe('poster')
  expect(member(open)).toBeUndefined()
  expect(machine.apply([[0, 3, person?.no, 'm1', 'hot', 0, null]]).outcomes).toEqual([expect.any(Number)])

  const password = { id: pump, passwordHash: 'x', mustChange: false, keepSession: null }
  expect(machine.control('person.setPassword', password)).toEqual(refused('conflict'))
  expect(machine.control('person.setRole', { id: pump, role: 'owner' })).toEqual(refused('conflict'))
})

test('owners and security officers set the CA of an outgoing webhook', () => {
  using machine = new TestMachine().setUp().populate()
  const pushCa = { pem: 'PEM', fingerprints: ['AB'] }
  const pager = { ...program, can: ['read'], pushTo: 'https://pager.internal', pushCa }
  const stored = () => machine.machine.directory.people.get(pump)?.pushCa
  expect(machine.control('token.createWithPushCa', pager)).toEqual(done)
  expect(machine.control('token.setPushCa', { program: pump, pushCa: null }, anna)).toEqual(
    refused('forbidden'),
  )
  expect(stored()).toBe('PEM')
  expect(machine.control('token.setPushCa', { program: pump, pushCa: null })).toEqual(done)
  expect(stored()).toBeNull()
})

test('who may only post reads nothing, whatever others do with the membership', () => {
  using machine = new TestMachine().setUp().populate()
  machine.control('token.create', program)
  machine.control('token.create', {
    ...{ ...program, id: idOf('p', 10), name: 'wall', can: ['read'] },
    token: token(2),
  })
  const { directory } = machine.machine
  const from = (id: string, channel: string) =>
    directory.channels.get(channel)?.members.get(directory.people.get(id)?.no ?? 0)?.from
  expect(from(pump, group)).toBe(0xffff_ffff)
  // The owner is a manager here, who opens the past.
  expect(from(idOf('p', 10), group)).toBe(1)
  machine.control('channel.addMembers', { id: group, members: [pump], groups: [] })
  machine.control('channel.removeMembers', { id: group, members: [pump], groups: [] })
  machine.control('channel.addMembers', { id: group, members: [pump], groups: [] })
  expect(from(pump, group)).toBe(0xffff_ffff)
  machine.restart()
  expect(machine.machine.directory.channels.get(group)?.members.size).toBeGreaterThan(2)
  expect(machine.machine.directory.people.get(pump)?.can).toEqual(['post'])
})

test('another token takes the place of the one before, which ends when the overlap does', () => {
  using machine = new TestMachine().setUp().populate()
  machine.control('token.create', program)
  const tokens = () =>
    [...machine.machine.directory.sessions.values()]
      .filter(({ personId }) => personId === pump)
      .map(({ id, expiresAt }) => [id, expiresAt])
  expect(tokens()).toEqual([[idOf('t', 1), endless]])
  const rotate = (n: number, overlapMs: number, actor = owner) =>
    machine.control('token.rotate', { program: pump, token: token(n, 500), overlapMs }, actor)
  expect(rotate(2, 100, ben)).toEqual(refused('forbidden'))
  expect(rotate(2, 100)).toEqual(done)
  const at = machine.machine.at
  expect(new Map(tokens() as [string, number][])).toEqual(
    new Map([
      [idOf('t', 1), at + 100],
      [idOf('t', 2), at + 500],
    ]),
  )
  expect(rotate(3, 0)).toEqual(done)
  expect(tokens().map(([id]) => id)).toEqual([idOf('t', 3)])
  expect(machine.control('token.rotate', { program: anna.id, token: token(4), overlapMs: 0 })).toEqual(
    refused('conflict'),
  )
})

test('a token rests without an end, outlives a suspension, and is gone once it is revoked', () => {
  using machine = new TestMachine().setUp().populate()
  machine.control('token.create', program)
  const { directory } = machine.machine
  const known = () => directory.sessionsByHash.get('token1')
  expect(sessionLife(directory, known()!)).toMatchObject({ expiresAt: endless })
  machine.control('person.suspend', { id: pump })
  machine.control('person.resume', { id: pump })
  expect(known()).toBeDefined()
  expect(machine.control('token.revoke', { program: pump, token: idOf('t', 7) })).toEqual(
    refused('not-found'),
  )
  expect(machine.control('token.revoke', { program: pump }, anna)).toEqual(refused('forbidden'))
  expect(machine.control('token.revoke', { program: pump }, ben)).toEqual(done)
  expect(known()).toBeUndefined()
})

test('a restored node lets programs in, and people have to sign in', () => {
  using machine = new TestMachine().setUp().populate()
  machine.control('token.create', program)
  expect(machine.machine.directory.sessions.size).toBe(2)
  const node = { id: 'n_9', name: 'node9', fingerprint: 'ff', certificate: 'pem' }
  machine.control('copy.renewed', { node, by: 'test' }, { id: 'system', name: 'system', remote: '' })
  expect([...machine.machine.directory.sessions.keys()]).toEqual([idOf('t', 1)])
})

test('regression: a security officer who makes another token reads nothing of before by it; an owner may', () => {
  using machine = new TestMachine().setUp().populate()
  const { directory } = machine.machine
  const wall = { ...program, can: ['read'], channels: [group] }
  expect(machine.control('token.create', wall)).toEqual(done)
  const pager = { ...wall, id: idOf('p', 10), name: 'pager', pushTo: 'https://pager.internal' }
  expect(machine.control('token.create', { ...pager, token: token(2) })).toEqual(done)
  const from = (id: string) =>
    directory.channels.get(group)?.members.get(directory.people.get(id)?.no ?? 0)?.from
  const rotate = (id: string, n: number, actor: typeof owner) =>
    machine.control('token.rotate', { program: id, token: token(n), overlapMs: 0 }, actor)
  expect(rotate(pump, 3, owner)).toEqual(done)
  expect(from(pump)).toBe(1)

  machine.control('person.setRole', { id: ben.id, role: 'security' })
  const sent = directory.channels.get(group)?.head ?? 0
  machine.apply([[0, 1, 1, 'waits', 'for the pager', 0, null]])
  for (const [n, id] of [pump, pager.id].entries()) expect(rotate(id, 4 + n, ben)).toEqual(done)
  expect(from(pump)).toBe(sent + 2)
  // What another server has yet to be sent would be lost otherwise.
  expect(from(pager.id)).toBe(sent + 1)
  expect(machine.control('person.confirm', machine.asSeen(pump), ben)).toEqual(refused('forbidden'))
  expect(machine.control('person.confirm', machine.asSeen(pump))).toEqual(done)
  expect(from(pump)).toBe(1)
})
