import { refusalOf } from '@holdfast/api/contract/access'
import { expect, test } from 'vitest'
import { commandTypes } from './commands.ts'
import { initialPolicy } from './facility-settings.ts'
import { staffFactorDue } from './factor-demand.ts'
import { idOf, owner, ownerId, TestMachine } from './machine-fixture.ts'

const dayMs = 86_400_000

function dueOn({ machine: { directory } }: TestMachine, day: number, id = ownerId) {
  const person = directory.people.get(id)
  return person && staffFactorDue(directory, person, day * dayMs)
}

function setPolicy(machine: TestMachine, day: number, policy: object): void {
  const payload = { version: machine.machine.directory.settings.version('policy'), policy, facility: null }
  const command = [commandTypes.control, 'settings.update', owner, payload]
  expect(machine.apply([command], day * dayMs).outcomes).toEqual([{ value: null }])
}

test("with a new facility's policy, an owner has 14 days to add a factor, and is warned for the last 7", () => {
  using machine = new TestMachine().setUp().populate()
  expect(dueOn(machine, 100)).toBeNull()
  setPolicy(machine, 100, { ...initialPolicy, factorGraceDays: 0 })
  const due = { demand: 'factor', until: 114 * dayMs }
  expect([106, 107, 114].map((day) => dueOn(machine, day))).toEqual([
    null,
    { ...due, isOver: false },
    { ...due, isOver: true },
  ])
  setPolicy(machine, 115, { staffFactor: true })
  expect(dueOn(machine, 115)).toEqual({ ...due, isOver: true })
  expect(dueOn(machine, 115, idOf('p', 2))).toBeNull()
  const factor = { id: idOf('f', 1), kind: 'code', name: 'phone', key: 'k', counter: 0, drift: 0 }
  machine.control('factor.add', { ...factor, credentialId: null, relyingParty: null, keepSession: null })
  expect(dueOn(machine, 115)).toBeNull()
})

test.each([
  ['people.setRole', {}, 'factor-required'],
  ['settings.update', { sessionDays: 365 }, 'factor-required'],
  ['settings.update', { staffFactor: false }, undefined],
  ...['frame.send', 'frame.acknowledge', 'alerts.list', 'people.suspend'].map((open) => [
    open,
    {},
    undefined,
  ]),
  ...['factors.addCode', 'cluster.recover', 'time.confirm'].map((open) => [open, {}, undefined]),
] as [string, object, string | undefined][])(
  'after the deadline, %s with %j gets %s',
  (action, input, code) => {
    const due = { demand: 'factor', until: 0, isOver: true } as const
    expect(refusalOf(action, { role: 'owner', isProven: true, staffFactorDue: due }, input)?.code).toBe(code)
  },
)
