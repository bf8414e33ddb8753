import { expect, test } from 'vitest'
import { lagText } from './search.ts'

test('regression: one entry that the index lacks is told in the singular', () => {
  expect(lagText(1)).toBe('The latest entry is not searchable yet.')
  expect(lagText(2)).toBe('The latest 2 entries are not searchable yet.')
})
