import { expect, test } from 'vitest'
import { freshnessOf } from './use-freshness.ts'

test('a cached result does not count as silence until the node has had time to respond', () => {
  expect(freshnessOf(0, 25_000, 25_000)).toMatchObject({ isResuming: true, isStale: false })
  expect(freshnessOf(25_500, 25_000, 26_000)).toMatchObject({ isResuming: false, isStale: false })
  expect(freshnessOf(0, 25_000, 31_000)).toMatchObject({ isResuming: false, isStale: true })
})
