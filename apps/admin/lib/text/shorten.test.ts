import { expect, test } from 'vitest'
import { shorten } from './shorten.ts'

test.each([
  ['Go to point 1', 'Go to point 1'],
  ['Go to point 12 now', 'Go to point …'],
  ['Go to point 1 now', 'Go to point 1 …'],
  ['Gas\nleak\nLeave', 'Gas\nleak …'],
  ['直ちに北門の近くの集合場12へ', '直ちに北門の近くの集合場 …'],
])('a cut is marked and splits no number: %j', (text, shown) => {
  expect(shorten(text, 13, 2)).toBe(shown)
})
