import { expect, test } from 'vitest'
import { HoldfastError } from '../contract/errors.ts'
import { isFinal, mayBeDone, UnreachableError } from './errors.ts'

test('a refusal changed nothing; a node in trouble, or one that went away, may have', () => {
  expect(mayBeDone(new HoldfastError('forbidden', ''))).toBe(false)
  expect(mayBeDone(new HoldfastError('no-quorum', '', { retryAfterMs: 1000 }))).toBe(false)
  expect(mayBeDone(new UnreachableError('', { mayHaveArrived: false }))).toBe(false)
  expect(mayBeDone(new Error('no password was given'))).toBe(false)
  expect(mayBeDone(new HoldfastError('shutting-down', ''))).toBe(true)
  expect(mayBeDone(new HoldfastError('internal', ''))).toBe(true)
  expect(mayBeDone(new UnreachableError(''))).toBe(true)
})

test('regression: a client does not try again when its person has to do something first', () => {
  expect([isFinal('must-change-password'), isFinal('factor-required')]).toEqual([true, true])
})
