import type { Role } from '@holdfast/api/contract/policy'
import { expect, test } from 'vitest'
import { idOf, ownerId, TestMachine } from '../../../state/machine-fixture.ts'
import { pendingApprovals } from './approvals.ts'

test('an approval is listed only for those who may give it', () => {
  using machine = new TestMachine().setUp()
  const { directory } = machine.machine
  const [anna, asker, other] = [idOf('p', 2), idOf('p', 3), idOf('p', 4)]
  const account = { name: 'anna', displayName: 'Anna', role: 'member', kind: 'person' }
  machine.control('person.add', { ...account, id: anna, passwordHash: 'x', mustChange: false })
  machine.db.prepare('UPDATE person SET factorResetBy = ? WHERE id = ?').run(asker, anna)
  directory.refresh('person', anna)
  for (const [n, personId] of [anna, ownerId].entries()) {
    const device = {
      name: 'Phone',
      platform: '',
      site: '',
      thumbprint: '',
      expiresAt: null,
      lastSeenAt: null,
    }
    directory.devices.set(idOf('d', n), { ...device, id: idOf('d', n), personId, status: 'pending' })
  }
  const of = (role: Role, personId = other) =>
    pendingApprovals({ directory, db: machine.db }, { role, personId })
  const reset = { kind: 'factor-reset', personId: anna, displayName: 'Anna' }
  expect(of('security')).toEqual([{ kind: 'devices', count: 2 }, reset])
  expect(of('operator')).toEqual([{ kind: 'devices', count: 1 }])
  expect(of('helpdesk')).toEqual([reset])
  expect(of('helpdesk', asker)).toEqual([])
  expect(of('auditor')).toEqual([])
})
