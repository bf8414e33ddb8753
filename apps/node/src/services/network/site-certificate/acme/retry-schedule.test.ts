import { expect, test } from 'vitest'
import { TestClock } from '../../../../trust/clock-fixture.ts'
import { RetryLater, retryAfterMs } from './retry-after.ts'
import { RetrySchedule } from './retry-schedule.ts'

const minuteMs = 60_000
const attempt = { scope: 'pier', acmeId: 'a', linkChangedAt: 1 }
const reconnected = { ...attempt, linkChangedAt: 2 }

test('a returning link ends the backoff, which then starts again at 1 minute', () => {
  const clock = new TestClock()
  const schedule = new RetrySchedule(clock)
  for (let count = 0; count < 10; count++) schedule.failed(attempt, new Error('The link is down.'))
  clock.advance(59 * minuteMs)
  expect([attempt, reconnected].map((each) => schedule.allows(each))).toEqual([false, true])
  schedule.failed(reconnected, new Error('No route.'))
  expect(schedule.allows(reconnected)).toBe(false)
  clock.advance(minuteMs)
  expect(schedule.allows(reconnected)).toBe(true)
})

test('Retry-After outlasts the backoff and a returning link, but not a user’s request', () => {
  const clock = new TestClock()
  const schedule = new RetrySchedule(clock)
  schedule.failed(attempt, new RetryLater('Too many orders', 180 * minuteMs))
  clock.advance(179 * minuteMs)
  const requested = { ...attempt, acmeId: 'b' }
  expect([attempt, reconnected, requested].map((each) => schedule.allows(each))).toEqual([false, false, true])
  clock.advance(minuteMs)
  expect(schedule.allows(attempt)).toBe(true)
})

test.each([
  ['120', 120_000],
  ['Mon, 01 Jan 2001 00:05:00 GMT', 5 * minuteMs],
  ['Sun, 31 Dec 2000 00:00:00 GMT', 0],
  ['99999999', 24 * 60 * minuteMs],
  ['soon', 0],
  [undefined, 0],
])('reads Retry-After: %s', (value, ms) => {
  expect(retryAfterMs({ 'retry-after': value, date: 'Mon, 01 Jan 2001 00:00:00 GMT' })).toBe(ms)
})
