import { expect, test } from 'vitest'
import { rowsOf, TestMachine } from '../state/machine-fixture.ts'
import { upgradeState } from './upgrade.ts'

test('retired settings are deleted, and the others stay', () => {
  using machine = new TestMachine().setUp()
  const before = rowsOf(machine.db).setting
  machine.db.exec(
    "INSERT INTO setting (key, value, updatedAt) VALUES ('scrubbed-people', '[2]', 0), ('pasts', '\"\"', 0)",
  )
  upgradeState(machine.db)
  expect(rowsOf(machine.db).setting).toEqual(before)
})
