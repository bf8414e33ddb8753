import { expect, test } from 'vitest'
import { CloneWatch } from './clone-watch.ts'

test('an edge node is two when it comes again and again while it is there, and not after a bad line', () => {
  const watch = new CloneWatch()
  const bad = [0, 20_000, 40_000, 61_000, 85_000, 110_000].map((at) => watch.replaced('pier', at))
  expect(bad).not.toContain(true)
  const copied = [0, 200, 500, 700, 900].map((after) => watch.replaced('ship', 200_000 + after))
  expect(copied).toEqual([false, false, false, false, true])
  expect(watch.isOver(() => true)).toBe(false)
  expect(watch.isOver(() => false)).toBe(true)
})
