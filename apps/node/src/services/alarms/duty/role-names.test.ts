import { dutyLimits } from '@holdfast/api/contract/duty-limits'
import { expect, test } from 'vitest'
import { handleOf } from '../../../state/duty/roles.ts'
import { idOf, owner, type TestMachine } from '../../../state/machine-fixture.ts'
import { machinePool } from '../../../state/machine-pool-fixture.ts'
import { refuseLookAlikeRole } from './role-names.ts'

const populated = machinePool()
const channel = idOf('c', 1)
const create = (machine: TestMachine, n: number, name: string, actor = owner) =>
  machine.control(
    'duty.create',
    { id: idOf('dr', n), name, handle: handleOf(name), channel, timeZone: 'UTC' },
    actor,
  )

test.each([
  ['a Cyrillic letter', 'Duty \u0435lectrician'],
  ['a capital I for an l', 'Duty eIectrician'],
  ['an invisible character', 'Duty elec\u200btrician'],
  ["a person's name", '\u0410nna'],
  ["a group's name", '\u043eps'],
  ["the channel's mention", 'ch\u0430nnel'],
])('refuses a look-alike with %s', async (_, name) => {
  using machine = populated()
  create(machine, 1, 'Duty electrician')
  await expect(refuseLookAlikeRole(machine.machine.directory, name)).rejects.toMatchObject({
    code: 'name-taken',
  })
})

test('accepts a different name, and a new spelling of the same role', async () => {
  using machine = populated()
  create(machine, 1, 'Duty electrician')
  const { directory } = machine.machine
  await expect(refuseLookAlikeRole(directory, 'Duty electrician 2')).resolves.toBeUndefined()
  await expect(refuseLookAlikeRole(directory, 'Duty eIectrician', idOf('dr', 1))).resolves.toBeUndefined()
})

test("a member cannot use up the facility's duty roles", () => {
  using machine = populated()
  const anna = { id: idOf('p', 2), name: 'anna', remote: '' }
  const [done, last] = [{ value: null }, dutyLimits.rolesPerManager]
  machine.control('channel.setMemberRole', { id: channel, person: anna.id, role: 'manager' })
  for (let n = 1; n <= last; n++) expect(create(machine, n, `Role ${n}`, anna)).toEqual(done)
  machine.control('duty.update', { role: idOf('dr', 1), changes: { shifts: [] } }, anna)
  expect(create(machine, 98, 'Further', anna)).toEqual({ refused: ['too-many', expect.any(String)] })
  for (let n = last + 1; n <= 2 * last + 1; n++) expect(create(machine, n, `Role ${n}`)).toEqual(done)
  machine.control('duty.remove', { role: idOf('dr', 1) }, anna)
  expect(create(machine, 98, 'Further', anna)).toEqual(done)
})
