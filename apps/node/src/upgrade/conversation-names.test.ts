import { expect, test } from 'vitest'
import { TestMachine } from '../state/machine-fixture.ts'
import { upgradeState } from './upgrade.ts'

test('only direct conversations lose their name', () => {
  using machine = new TestMachine().setUp().populate()
  machine.db.exec("UPDATE channel SET kind = 'direct' WHERE no = 1")
  upgradeState(machine.db)
  const names = machine.db.prepare('SELECT name FROM channel ORDER BY no').pluck().all()
  expect(names).toEqual([null, 'channel2', 'channel3'])
})
