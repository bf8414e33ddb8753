import type { LiveSample } from '@holdfast/api/contract/overview'
import * as fc from 'fast-check'
import { expect, test } from 'vitest'
import { freshnessOf, mergeSamples } from './use-overview.ts'

const sample = (at: number): LiveSample => ({
  at,
  messagesPerSecond: 1,
  deliveriesPerSecond: 4,
  commandsPerSecond: 2,
  connections: 3,
  peopleOnline: 2,
  ackP50Ms: 1,
  ackP99Ms: null,
  rssBytes: 1,
  cpuPercent: 1,
  eventLoopP99Ms: 1,
  logIndex: at,
})

test('cached samples do not count as silence until the node has had time to respond', () => {
  expect(freshnessOf(0, 25_000, 25_000)).toEqual({ isResuming: true, isStale: false })
  expect(freshnessOf(25_500, 25_000, 26_000)).toEqual({ isResuming: false, isStale: false })
  expect(freshnessOf(0, 25_000, 31_000)).toEqual({ isResuming: false, isStale: true })
})

test('history and live samples become one line, in order, without doubles, bounded', async () => {
  const times = fc.array(fc.integer({ min: 0, max: 1000 }), { maxLength: 500 })
  await fc.assert(
    fc.property(times, times, (history, live) => {
      const merged = mergeSamples(history.map(sample), live.map(sample)).map((each) => each.at)
      const expected = [...new Set([...history, ...live])].sort((left, right) => left - right).slice(-300)
      expect(merged).toEqual(expected)
    }),
  )
})
