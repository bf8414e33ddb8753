import { expect, test } from 'vitest'
import { deviceRequired, goesOnDespite, mustChangePassword, refusalOf } from './access.ts'
import { HoldfastError } from './errors.ts'
import { factorRequired } from './factors.ts'
import { allowed, policy } from './policy.ts'

const owner = { role: 'owner', isProven: true } as const
const actions = Object.keys(policy).filter((action) => allowed(action, owner.role))

test.each([
  [mustChangePassword(), { mustChange: true }],
  [deviceRequired(), { deviceMissing: true }],
  [factorRequired(), { factorDue: { isOver: true } }],
])('regression: a call under way is judged like a new one when %s', (lapse, now) => {
  const caller = { ...owner, ...now } as Parameters<typeof refusalOf>[1]
  expect(actions.filter((action) => goesOnDespite(action, lapse))).toEqual(
    actions.filter((action) => refusalOf(action, caller) === null),
  )
})

test('with the end of a session only public calls go on', () => {
  const ended = new HoldfastError('session-ended', '')
  expect(actions.filter((action) => goesOnDespite(action, ended) !== allowed(action, null))).toEqual([])
})
