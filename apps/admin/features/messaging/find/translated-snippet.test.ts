import { expect, test } from 'vitest'
import { translatedSnippet } from './translated-snippet.ts'

test.each([
  ['has no \u2068backup\u2069', 'hat kein Backup', 'hat kein \u2068Backup\u2069'],
  ['The \u2068facility\u2069', 'Die Einrichtung', 'Die Einrichtung'],
  ['only filters', 'nur Filter', 'nur Filter'],
  ['\u2068a (1\u2069', 'von a (1)', 'von \u2068a (1\u2069)'],
  ['…on \u2068pier\u2069', `${'auf '.repeat(99)}pier`, `…${'auf '.repeat(30)}\u2068pier\u2069`],
])('regression: the result "%s" is shown translated', (snippet, translation, expected) =>
  expect(translatedSnippet(snippet, translation)).toBe(expected),
)
