import { expect, test } from 'vitest'
import { EtcdError } from './errors.ts'

test.each([
  [4, 'Deadline exceeded after 2.5s', true],
  [14, 'etcdserver: request timed out', true],
  [2, 'etcdserver: request timed out, leader transfer took too long', true],
  [9, 'etcdserver: bad leader transferee', false],
])('status %i with "%s" leaves the outcome unknown: %s', (code, message, unanswered) => {
  expect(new EtcdError(code, message).unanswered).toBe(unanswered)
})
