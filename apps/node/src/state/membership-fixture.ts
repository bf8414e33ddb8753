/** Random commands that change people, memberships, sessions and devices in a populated `TestMachine`. */
import * as fc from 'fast-check'
import { commandKinds } from './command-fixture.ts'
import { commandTypes } from './commands.ts'
import { idOf, owner } from './machine-fixture.ts'

const id = (prefix: string, max: number) => fc.integer({ min: 1, max }).map((n) => idOf(prefix, n))
const [person, channel, group] = [id('p', 7), id('c', 3), id('g', 2)]
const members = fc.array(person, { minLength: 1, maxLength: 3 })
const groups = fc.oneof({ weight: 4, arbitrary: fc.constant([]) }, { weight: 1, arbitrary: fc.tuple(group) })
/** Cara is an owner but not a manager, so her additions hide the history and post a notice. */
const actor = fc.constantFrom(owner, { ...owner, id: idOf('p', 4), name: 'cara' })

const control = (names: string[], payload: fc.Arbitrary<object>) =>
  fc.tuple(fc.constant(commandTypes.control), fc.constantFrom(...names), actor, payload)
const account = { role: 'member', kind: 'person', passwordHash: 'x', mustChange: false }
const related = [...commandKinds].filter(([name]) =>
  /^(person|group|channel|session|device|identity|import|program|token)\./.test(name),
)

export const membershipCommand: fc.Arbitrary<unknown> = fc.oneof(
  {
    weight: 5,
    arbitrary: control(
      ['channel.addMembers', 'channel.removeMembers'],
      fc.record({ id: channel, members, groups }),
    ),
  },
  {
    weight: 5,
    arbitrary: control(['group.addMembers', 'group.removeMembers'], fc.record({ id: group, members })),
  },
  { weight: 6, arbitrary: fc.oneof(...related.map(([, command]) => command)) },
  {
    weight: 3,
    arbitrary: control(
      ['person.add'],
      fc
        .integer({ min: 6, max: 12 })
        .map((n) => ({ ...account, id: idOf('p', n), name: `new${n}`, displayName: `New ${n}` })),
    ),
  },
  control(
    ['channel.setDefault'],
    fc.record({ id: channel, isDefault: fc.constant(true), addEveryone: fc.boolean() }),
  ),
  control(
    ['channel.setMemberRole'],
    fc.record({ id: channel, person, role: fc.constantFrom('member', 'manager') }),
  ),
  control(['channel.join', 'channel.leave'], fc.record({ id: channel })),
  control(
    ['group.create'],
    members.map((all) => ({ id: idOf('g', 2), name: 'crew', description: '', members: all })),
  ),
  control(
    ['person.suspend', 'person.resume', 'person.setPassword', 'person.eraseAndKeepName'],
    person.map((each) => ({ ...account, id: each, keepSession: null })),
  ),
  fc.tuple(fc.integer({ min: 1, max: 3 }), fc.nat()).map(([no, n]) => [0, no, 1, `m${n}`, 'hello', 0, null]),
)
