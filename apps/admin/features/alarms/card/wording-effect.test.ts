import { expect, test } from 'vitest'
import { confirmedEffect, positionOf } from './wording-effect.ts'

test('the effect names the rule, and says when a rule that clears only posts', () => {
  expect(confirmedEffect({ position: 2, action: 'ignore' })).toContain('rule 2 ignores')
  expect(confirmedEffect({ position: 2, action: 'clear' })).toContain('all-clear')
  expect(confirmedEffect({ position: 2, action: 'post' })).not.toContain('clears')
  expect(confirmedEffect({ position: 2, action: 'post' }, 'clear')).toMatch(/only posts.*clears nothing/)
})

test('a wording follows its rule to another position', () => {
  const rules = [{ id: 'a' }, { id: 'b' }, { id: 'a' }]
  expect(['a', 'b', 'c'].map((rule) => positionOf({ rule, position: 3 }, rules))).toEqual([3, 2, 0])
})
