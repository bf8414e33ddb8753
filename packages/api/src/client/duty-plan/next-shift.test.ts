import { expect, test } from 'vitest'
import { nextShift } from './next-shift.ts'

const hourMs = 3_600_000
const next = { from: 6 * hourMs, until: 14 * hourMs, people: [{ id: 'absent' }] }

test('regression: a stand-in who comes 1 minute early is offered a take through the whole shift', () => {
  const now = next.from - 60_000
  const { forMs, isImminent } = nextShift({ next }, 'stand-in', now)
  expect(isImminent).toBe(true)
  expect((now + forMs) / hourMs).toBeCloseTo(14)
  expect(now + forMs).toBeGreaterThan(next.until)
  expect(nextShift({ next }, 'stand-in', hourMs).isImminent).toBe(false)
})

test('nothing is offered for the user’s own shift, or by a node that does not name its end', () => {
  expect(nextShift({ next }, 'absent', 0)).toBeNull()
  expect(nextShift({ next: { ...next, until: undefined } }, 'stand-in', 0)).toBeNull()
})
