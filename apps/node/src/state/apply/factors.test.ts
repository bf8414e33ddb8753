import type { FactorKind } from '@holdfast/api/contract/factors'
import type { Role } from '@holdfast/api/contract/policy'
import { expect, test } from 'vitest'
import { commandTypes, systemActor } from '../commands.ts'
import { factorDue, lackingFactor } from '../factor-demand.ts'
import { idOf, owner, TestMachine } from '../machine-fixture.ts'

const anna = idOf('p', 2)
const annaActor = { id: anna, name: 'anna', remote: '10.0.0.7' }
const ben = { id: idOf('p', 3), name: 'ben', remote: '10.0.0.8' }
const [ops, night] = [idOf('g', 1), idOf('g', 2)]
const dayMs = 86_400_000

let made = 0
function add(machine: TestMachine, kind: FactorKind, actor = annaActor): string {
  made += 1
  const id = idOf('fa', made)
  const credentialId = kind === 'passkey' ? id : null
  const passkey = { credentialId, relyingParty: kind === 'passkey' ? 'hall.internal' : null }
  const factor = { id, kind, name: kind, key: 'key', counter: 0, drift: 0, ...passkey }
  expect(
    machine.control('factor.add', { ...factor, keepSession: machine.sessionOf(actor.id) }, actor),
  ).toEqual({ value: null })
  return id
}

const personIn = (machine: TestMachine, id = anna) => machine.machine.directory.people.get(id)!

function setRules(machine: TestMachine, factorRules: object, at?: number): void {
  const version = machine.machine.directory.settings.version('policy')
  const payload = { version, policy: { factorRules }, facility: null }
  const { outcomes } = machine.apply([[commandTypes.control, 'settings.update', owner, payload]], at)
  expect(outcomes).toEqual([{ value: null }])
}

test.each<[rules: object, factors: FactorKind[], lacks: string | null]>([
  [{}, [], null],
  [{ owner: 'passkey' }, [], null],
  [{ member: 'factor' }, [], 'factor'],
  [{ member: 'factor' }, ['code'], null],
  [{ member: 'factor' }, ['passkey'], null],
  [{ member: 'passkey' }, ['code'], 'passkey'],
  [{ member: 'passkey' }, ['code', 'passkey'], null],
  [{ member: 'factor', [ops]: 'passkey' }, ['code'], 'passkey'],
  [{ member: 'passkey', [ops]: 'factor' }, [], 'passkey'],
  [{ [night]: 'passkey' }, [], null],
])('by the rules %j somebody who has %j lacks %s', (rules, factors, lacks) => {
  using machine = new TestMachine().setUp().populate()
  setRules(machine, rules)
  for (const kind of factors) add(machine, kind)
  expect(lackingFactor(machine.machine.directory, personIn(machine))).toBe(lacks)
})

test('the time to add a factor begins when it is asked, and adding and removing one does not renew it', () => {
  using machine = new TestMachine().setUp().populate()
  const ask = (at: number) =>
    machine.apply([[commandTypes.control, 'factor.ask', systemActor, { people: [anna] }]], at)
  const due = () => factorDue(machine.machine.directory, personIn(machine))
  setRules(machine, { member: 'factor' }, 10_000)
  expect(due()).toBeNull()
  ask(20_000)
  ask(30_000)
  const until = 20_000 + 14 * dayMs
  expect(due()).toEqual({ demand: 'factor', until, isOver: false })
  ask(until)
  expect(due()).toMatchObject({ isOver: true })
  const id = add(machine, 'code')
  ask(until + 1)
  expect(due()).toBeNull()
  const removed = machine.control('factor.remove', { id }, annaActor)
  expect(removed).toMatchObject({ refused: ['conflict', expect.stringContaining('add another one')] })
})

test.each<[asks: Role, approves: Role, whether: boolean]>([
  ['helpdesk', 'helpdesk', true],
  ['helpdesk', 'security', true],
  ['helpdesk', 'member', false],
])('what a %s asks for, a %s can approve: %s', (asks, approves, isDone) => {
  using machine = new TestMachine().setUp().populate()
  add(machine, 'code')
  machine.control('person.setRole', { id: ben.id, role: asks })
  const dora = { id: idOf('p', 5), name: 'dora', remote: '' }
  machine.control('person.setRole', { id: dora.id, role: approves })
  machine.control('factor.reset', { id: anna }, ben)
  machine.control('factor.reset', { id: anna }, ben)
  expect(personIn(machine).factors).toEqual(['code'])
  machine.control('factor.reset', { id: anna }, dora)
  expect(personIn(machine).factors).toEqual(isDone ? [] : ['code'])
})

test('an owner resets factors alone; nobody those of a higher role, or their own', () => {
  using machine = new TestMachine().setUp().populate()
  add(machine, 'code')
  add(machine, 'code', owner)
  for (const [id, actor] of [
    [owner.id, ben],
    [owner.id, owner],
  ] as const)
    expect(machine.control('factor.reset', { id }, actor)).toMatchObject({
      refused: ['forbidden', expect.any(String)],
    })
  expect(machine.control('factor.reset', { id: anna })).toEqual({ value: null })
  expect(personIn(machine).factors).toEqual([])
  expect(machine.db.prepare('SELECT kind FROM notice WHERE personId = ?').pluck().all(anna)).toContain(
    'factors-reset',
  )
})

test('who shows a factor keeps it, whatever the helpdesk was told', () => {
  using machine = new TestMachine().setUp().populate()
  const id = add(machine, 'code')
  machine.control('factor.reset', { id: anna }, ben)
  expect(personIn(machine).factorResetBy).toBe(ben.id)
  machine.control('factor.use', { id, counter: 5, ahead: 0 }, annaActor)
  expect(personIn(machine).factorResetBy).toBeNull()
})

test('nobody removes their last way in, and a password only with a passkey and recovery codes', () => {
  using machine = new TestMachine().setUp().populate()
  const drop = () =>
    machine.control('factor.dropPassword', { keepSession: machine.sessionOf(anna) }, annaActor)
  const refused = (text: string) => ({ refused: ['conflict', expect.stringContaining(text)] })
  add(machine, 'code')
  expect(drop()).toMatchObject(refused('recovery codes'))
  machine.control('factor.renewRecoveryCodes', { codeHashes: ['c1'] }, annaActor)
  expect(drop()).toMatchObject(refused('passkey'))
  const passkey = add(machine, 'passkey')
  expect(drop()).toEqual({ value: null })
  expect(machine.control('factor.remove', { id: passkey }, annaActor)).toMatchObject(
    refused('set a password'),
  )
})

test('regression: the past of somebody who had only a passkey is closed to who sets them a password', () => {
  using machine = new TestMachine().setUp().populate()
  add(machine, 'passkey')
  machine.control('factor.renewRecoveryCodes', { codeHashes: ['c1'] }, annaActor)
  expect(machine.control('factor.dropPassword', { keepSession: machine.sessionOf(anna) }, annaActor)).toEqual(
    { value: null },
  )
  machine.control('factor.reset', { id: anna })
  machine.control('person.setPassword', { id: anna, passwordHash: 'y', mustChange: true, keepSession: null })
  expect(personIn(machine).pastClosedAt).not.toBeNull()
})

test('regression: a session that stands for a factor proves no more than the one before, however many are opened', () => {
  using machine = new TestMachine().setUp().populate()
  add(machine, 'code')
  const open = (n: number, more: object, at: number) => {
    const base = { personId: anna, tokenHash: `hash-${n}`, deviceId: null, userAgent: '', remote: '' }
    const session = { ...base, id: idOf('s', 50 + n), expiresAt: 1e15, ...more }
    return machine.apply([[commandTypes.control, 'session.create', annaActor, session]], at).outcomes[0]
  }
  const needed = { refused: ['code-needed', expect.any(String)] }
  expect(open(1, {}, 5000)).toEqual(needed)
  expect(open(1, { factor: 'code' }, 5000)).toEqual({ value: null })
  expect(open(2, { factor: 'session', after: idOf('s', 51) }, 6000)).toEqual({ value: null })
  expect(open(3, { factor: 'session', after: idOf('s', 52) }, 7000)).toEqual({ value: null })
  expect(machine.machine.directory.sessions.get(idOf('s', 53))?.provenAt).toBe(5000)
  expect(open(4, { factor: 'session' }, 8000)).toEqual(needed)
})

test('regression: nobody gets out of a rule by leaving its group, unless they make such rules', () => {
  using machine = new TestMachine().setUp().populate()
  const leave = (actor = ben) => [
    machine.control('group.removeMembers', { id: ops, members: [ben.id] }, actor),
    machine.control('group.remove', { id: ops }, actor),
  ]
  // The group brings people into channels, which an operator manages.
  machine.control('person.setRole', { id: ben.id, role: 'operator' })
  setRules(machine, { [ops]: 'passkey' })
  const refused = { refused: ['forbidden', expect.stringContaining('second factor')] }
  expect(leave()).toEqual([refused, refused])
  expect(lackingFactor(machine.machine.directory, personIn(machine, ben.id))).toBe('passkey')
  machine.control('person.setRole', { id: ben.id, role: 'security' })
  expect(leave()).toEqual([{ value: null }, { value: null }])
})

test('people are told when one of their factors goes, and when their recovery codes are others', () => {
  using machine = new TestMachine().setUp().populate()
  const id = add(machine, 'code')
  expect(machine.control('factor.remove', { id }, annaActor)).toEqual({ value: null })
  expect(machine.control('factor.renewRecoveryCodes', { codeHashes: ['c1'] }, annaActor)).toEqual({
    value: null,
  })
  const told = machine.db.prepare('SELECT kind, detail FROM notice WHERE personId = ? ORDER BY id').all(anna)
  expect(told.slice(-2)).toEqual([
    { kind: 'factor-removed', detail: JSON.stringify({ name: 'code', remote: annaActor.remote }) },
    { kind: 'recovery-codes', detail: JSON.stringify({ remote: annaActor.remote }) },
  ])
})
