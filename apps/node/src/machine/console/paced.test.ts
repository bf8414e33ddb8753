import { expect, test } from 'vitest'
import { TestClock } from '../../trust/clock-fixture.ts'
import { paced } from './paced.ts'

test.each([
  { tookMs: 10, reusedMs: 300 },
  { tookMs: 400, reusedMs: 12_000 },
  { tookMs: 5000, reusedMs: 20_000 },
])('a read of $tookMs ms is shared, and reused for $reusedMs ms', async ({ tookMs, reusedMs }) => {
  const clock = new TestClock()
  let reads = 0
  const read = paced(async () => {
    clock.advance(tookMs)
    return ++reads
  }, clock)
  expect(await Promise.all([read(), read()])).toEqual([1, 1])
  clock.advance(reusedMs - 1)
  expect(await read()).toBe(1)
  clock.advance(1)
  expect(await read()).toBe(2)
})
