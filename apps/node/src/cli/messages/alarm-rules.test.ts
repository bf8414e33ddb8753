import type { AlarmPolicyView } from '@holdfast/api/contract/alarm-policy'
import { expect, test } from 'vitest'
import { hasRules, ruleChanges, rulesOf } from './alarm-rules.ts'

test('the policy of an older node can be shown, but its rules need an update', () => {
  const policy = { channel: 'c_1', version: 1 } as AlarmPolicyView
  expect(hasRules(policy)).toBe(false)
  expect(() => rulesOf(policy)).toThrow('Update the node')
})

test('a flag changes only its own value', () => {
  const rules = { ringFirst: [], repeat: { times: 2, afterMs: 1000 }, clearWithinMs: 5000 }
  expect(ruleChanges({ repeat: 3 }, rules)).toEqual({ repeat: { times: 3, afterMs: 1000 } })
  expect(ruleChanges({ repeatAfter: 2000 }, rules)).toEqual({ repeat: { times: 2, afterMs: 2000 } })
  expect(ruleChanges({ ringFirst: false, clearWithin: false }, rules)).toEqual({
    ringFirst: [],
    clearWithinMs: null,
  })
  expect(() => ruleChanges({ repeatAfter: 2000 }, { ...rules, repeat: null })).toThrow('needs --repeat')
})
