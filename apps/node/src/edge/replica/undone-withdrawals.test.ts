import { inEnglish } from '@holdfast/api/contract/node-text'
import { expect, test } from 'vitest'
import { idOf, type TestMachine } from '../../state/machine-fixture.ts'
import { machinePool } from '../../state/machine-pool-fixture.ts'
import type { StateFrame, WireRecord } from '../link/protocol.ts'
import { columnsOf } from '../link/replicated-tables.ts'
import { Replica } from './replica.ts'
import { undoneWithdrawals, undoneWithdrawalsText } from './undone-withdrawals.ts'

const populated = machinePool()

function fullCopy({ db }: TestMachine): StateFrame[] {
  const records = (['person', 'device'] as const).flatMap((kind) =>
    db
      .prepare<[], unknown[]>(`SELECT ${columnsOf(kind).join()} FROM ${kind}`)
      .raw()
      .all()
      .map((values): WireRecord => [kind, values]),
  )
  return [{ t: 'state', at: 0, all: '0.6.0', records }]
}

test('an edge node names the withdrawals that a restored core lacks, and none when the core is newer', () => {
  using restored = populated()
  using newer = populated()
  newer.control('person.suspend', { id: idOf('p', 2) })
  newer.control('person.setRole', { id: idOf('p', 3), role: 'member' })
  newer.control('device.revoke', { id: idOf('d', 1), reason: 'stolen' })

  const text = undoneWithdrawalsText(undoneWithdrawals(new Replica(newer.db), fullCopy(restored)))
  expect(inEnglish(text)).toContain('Suspended or erased: anna. Role changed: ben. Device revoked: anna.')
  expect(undoneWithdrawals(new Replica(restored.db), fullCopy(newer))).toEqual([])
})
