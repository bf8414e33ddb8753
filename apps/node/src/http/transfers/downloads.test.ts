import { expect, test } from 'vitest'
import { rangeOf } from './downloads.ts'

test.each([
  [undefined, null],
  ['bytes=0-', { start: 0, end: 99 }],
  ['bytes=40-', { start: 40, end: 99 }],
  ['bytes=40-49', { start: 40, end: 49 }],
  ['bytes=40-1000', { start: 40, end: 99 }],
  ['bytes=-10', { start: 90, end: 99 }],
  ['bytes=-1000', { start: 0, end: 99 }],
  ['bytes=100-', 'none'],
  ['bytes=-0', 'none'],
  // What is not understood, several ranges among it, gets the whole file (RFC 9110, section 14.2).
  ['bytes=50-40', null],
  ['bytes=-', null],
  ['bytes=0-1,4-5', null],
  ['lines=0-1', null],
])('the range %s of 100 bytes', (header, range) => expect(rangeOf(header, 100)).toEqual(range))
