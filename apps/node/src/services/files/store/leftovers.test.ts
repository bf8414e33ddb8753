import { expect, test } from 'vitest'
import { Leftovers } from './leftovers.ts'

test('content goes after it was unknown for the whole time, and not when the state knew it in between', () => {
  const leftovers = new Leftovers(100)
  expect(leftovers.due(['old', 'restored'], 0)).toEqual([])
  expect(leftovers.due(['old', 'new'], 60)).toEqual([])
  expect(leftovers.due(['old', 'restored', 'new'], 100)).toEqual(['old'])
  expect(leftovers.due(['restored', 'new'], 160)).toEqual(['new'])
  expect(leftovers.due(['restored'], 200)).toEqual(['restored'])
})
