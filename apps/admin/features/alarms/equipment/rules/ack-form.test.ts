import { expect, test } from 'vitest'
import { deadlineAfter } from './ack-form.ts'
import { formOf, ruleSchema } from './rule-form.ts'

test.each([
  ['eachRole', '', undefined, { withinMs: 300_000, from: 'all', eachRole: true }],
  ['rollCall', '', 90_000, { withinMs: 90_000, from: 'all', rollCall: true }],
  ['all', '2m', 90_000, { withinMs: 120_000, from: 'all' }],
  ['any', '', 90_000, undefined],
] as const)(
  'a rule can be saved after choosing %s with the deadline "%s"',
  (ackFrom, typed, defaultMs, ack) => {
    const form = {
      ...formOf({ when: {}, do: 'ring' }, 1),
      ackFrom,
      deadline: deadlineAfter(ackFrom, typed, defaultMs),
    }
    expect(ruleSchema.parse(form).rule.ack).toEqual(ack)
  },
)
