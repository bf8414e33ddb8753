import { expect, test } from 'vitest'
import { type Toast, withToast } from './shown-toasts.ts'

const shownAfter = (...titles: string[]): string[] =>
  titles
    .map((title, id): Toast => ({ id, title, variant: title.startsWith('Failed') ? 'danger' : 'success' }))
    .reduce<Toast[]>(withToast, [])
    .map(({ title }) => title)

test('regression: a failure is not pushed away by good news', () => {
  expect(shownAfter('Failed', 'a', 'b', 'c', 'd', 'e')).toEqual(['Failed', 'c', 'd', 'e'])
})

test('of failures only, the oldest leaves; the same one twice takes one place', () => {
  expect(shownAfter('Failed 1', 'Failed 2', 'Failed 3', 'Failed 4', 'Failed 2', 'Failed 5')).toEqual([
    'Failed 3',
    'Failed 4',
    'Failed 2',
    'Failed 5',
  ])
})
