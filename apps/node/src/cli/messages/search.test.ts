import { expect, test } from 'vitest'
import { lagText } from './search.ts'

test('regression: one entry that the index lacks is told in the singular', () => {
  expect(lagText(1)).toBe('The newest entry is not searchable yet.')
  expect(lagText(2)).toBe('The 2 newest entries are not searchable yet.')
})
