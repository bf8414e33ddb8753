import { expect, test } from 'vitest'
import { commandTypes } from '../../../state/commands.ts'
import { idOf, owner, TestMachine } from '../../../state/machine-fixture.ts'
import { JoinTimes } from './join-times.ts'

test('regression: a user who enters a group joins its channels at that time', () => {
  using machine = new TestMachine().setUp().populate()
  // Both are in the channel's group, and Anna is also a member by name.
  const members = [idOf('p', 2), idOf('p', 3)]
  const cached = new JoinTimes(machine.db)
  const joined = (times = cached) => members.map((id) => times.of(idOf('c', 2)).get(id))
  const change = (name: string, at: number) =>
    machine.apply([[commandTypes.control, name, owner, { id: idOf('g', 1), members }]], at)
  const [start] = joined()

  change('group.addMembers', 2000)
  expect(joined()).toEqual([start, start])
  change('group.removeMembers', 3000)
  change('group.addMembers', 4000)
  change('group.addMembers', 5000)
  expect(joined()).toEqual([start, 4000])
  expect(joined(new JoinTimes(machine.db))).toEqual([start, 4000])

  machine.db.exec('UPDATE audit_event SET at = 9000000 WHERE at = 4000')
  expect(joined(new JoinTimes(machine.db)), 'a time in the future').toEqual([start, start])
})
