import { expect, test } from 'vitest'
import { sizeFilter } from './mdns-sizes.ts'

test('regression: packets that take long to read are left out or few, and usual ones go on', () => {
  const isRead = sizeFilter({ monotonic: () => 0 })
  expect([65_000, 9000, 9000, 9000, 9000, 1500].map(isRead)).toEqual([false, true, true, true, false, true])
})
