import { expect, test } from 'vitest'
import { ruleChanges } from './alarm-rules.ts'

test('a flag changes only its own value', () => {
  const rules = {
    ringFirst: [],
    repeat: { times: 2, afterMs: 1000 },
    clearWithinMs: 5000,
    allowsShelving: true,
  }
  expect(ruleChanges({ repeat: 3 }, rules)).toEqual({ repeat: { times: 3, afterMs: 1000 } })
  expect(ruleChanges({ repeatAfter: 2000 }, rules)).toEqual({ repeat: { times: 2, afterMs: 2000 } })
  expect(ruleChanges({ ringFirst: false, clearWithin: false }, rules)).toEqual({
    ringFirst: [],
    clearWithinMs: null,
  })
  expect(() => ruleChanges({ repeatAfter: 2000 }, { ...rules, repeat: null })).toThrow('needs --repeat')
})
