import { expect, test } from 'vitest'
import { marginRows, nextRange, rangeAround } from './rendered-rows.ts'

const rows = { sequences: Array.from({ length: 300 }, (_, i) => i + 1), isAtHead: true, screenful: 15 }

test('a conversation opens with a screenful, which includes later messages only at the head', () => {
  expect(rangeAround(rows, 999)).toEqual({ from: 285, to: Number.POSITIVE_INFINITY })
  expect(rangeAround({ ...rows, isAtHead: false }, 999)).toEqual({ from: 285, to: 300 })
})

test('the range grows in slices, drops distant rows, and settles at the margins', () => {
  const visible = { from: 100, to: 110 }
  let range = nextRange(rows, { from: 90, to: 300 }, visible)
  expect(range).toEqual({ from: 86, to: 110 + marginRows })
  for (let step = 0; step < marginRows; step++) range = nextRange(rows, range, visible)
  expect(range.from).toBe(100 - marginRows)
  expect(nextRange(rows, range, visible)).toBe(range)
})

test('scrolling changes nothing until a slice is missing ahead, and then drops rows behind', () => {
  const [range, visible] = [
    { from: 60, to: 120 },
    { from: 100, to: 110 },
  ]
  expect(nextRange(rows, range, visible, 'up')).toBe(range)
  expect(nextRange(rows, range, visible, 'down')).toEqual({ from: 68, to: 124 })
})
