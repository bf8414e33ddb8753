import { expect, test } from 'vitest'
import { recovered } from '../../../state/apply/session-locations.ts'
import type { SessionRecord } from '../../../state/directory.ts'
import { TestMachine } from '../../../state/machine-fixture.ts'
import { isOnDevice } from './device-policy.ts'

test('regression: a recovery code stands in for the device of an owner, and of nobody else', () => {
  using machine = new TestMachine().setUp().populate()
  const { directory } = machine.machine
  const admitted = [...directory.people.values()].filter(({ id }) =>
    isOnDevice(directory, { personId: id, shownOn: `${recovered} ` } as SessionRecord, null),
  )
  expect(new Set(admitted.map(({ role }) => role))).toEqual(new Set(['owner']))
  expect(admitted.length).toBeLessThan(directory.people.size)
})
