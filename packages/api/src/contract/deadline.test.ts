import { expect, test } from 'vitest'
import { formatDeadline, parseDeadline } from './deadline.ts'

test.each([
  ['30s', 30_000],
  ['90s', 90_000],
  ['10m', 600_000],
  ['2h', 7_200_000],
  ['7d', 604_800_000],
])('%s is parsed and formatted', (text, ms) => {
  expect(parseDeadline(text)).toBe(ms)
  expect(formatDeadline(ms)).toBe(text)
})

test.each(['', '10', '0s', '-1m', '1.5h', '8d', '1w', 'true'])('"%s" is refused with examples', (text) => {
  expect(() => parseDeadline(text)).toThrow('such as 30s, 10m, 2h or 1d, up to 7d')
})
