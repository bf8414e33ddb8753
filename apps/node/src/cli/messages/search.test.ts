import type { SearchHit } from '@holdfast/api/contract/messages'
import { expect, test } from 'vitest'
import { lagText, mergedPages } from './search.ts'

test('regression: one entry that the index lacks is told in the singular', () => {
  expect(lagText(1)).toBe('The latest entry is not searchable yet.')
  expect(lagText(2)).toBe('The latest 2 entries are not searchable yet.')
})

const page = (...seqs: number[]) => ({
  hits: seqs.map((seq) => ({ channel: 'ops', seq, at: seq }) as SearchHit),
  more: false,
  lag: 0,
})

test('merged hits are unique and newest first', () => {
  expect(mergedPages([page(4, 1), page(5, 4, 2)], 4)).toEqual(page(5, 4, 2, 1))
  expect(mergedPages([page(), page()], 4)).toEqual(page())
})

test('newer hits of a filter do not displace the literal hit', () => {
  expect(mergedPages([page(1), page(9, 8, 7)], 3)).toEqual({ ...page(9, 8, 1), more: true })
})
