import { expect, test } from 'vitest'
import { durationTranslator, formatDeadline, parseDeadline, readCount, readDuration } from './duration.ts'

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

test.each([
  ['1w', 604_800_000],
  [' 2 h ', 7_200_000],
  ['2H', 7_200_000],
  ['10 min', 600_000],
  ['1h30m', 5_400_000],
  ['1 hour 30 mins', 5_400_000],
  ['1.5h', 5_400_000],
  ['1,5 h', 5_400_000],
  ['90 seconds', 90_000],
  ['2500ms', 2500],
])('"%s" is accepted', (text, ms) => expect(parseDeadline(text)).toBe(ms))

test.each([
  '',
  '10',
  '0s',
  '-1m',
  '8d',
  'true',
  '1M',
  '1 month',
  '1,500s',
  '1h30',
  '1:30',
  'h',
  '1s'.repeat(33),
])('"%s" is refused with the range and examples', (text) =>
  expect(() => parseDeadline(text)).toThrow('Give 1s to 7d, such as 10m or 1h30m.'),
)

test('a number alone has the unit of its place', () => {
  expect(['14', '2w', '36h', '1.5', ''].map((text) => readCount(text, 'd'))).toEqual([14, 14, NaN, NaN, NaN])
  expect(readCount('1.1h', 'm')).toBe(66)
})

test.each([
  ['de', '10 Min.', 600_000],
  ['de', '1,5 Std.', 5_400_000],
  ['de', '1.500 Sek.', 1_500_000],
  ['de', '1.5h', 5_400_000],
  ['en', '1,500 s', 1_500_000],
  ['en', '1M', NaN],
  ['es', '2 dias', 172_800_000],
  ['fr', '1\u202f200\u00a0s', 1_200_000],
  ['fr', '2 j 3 h', 183_600_000],
  ['ar', '١٠ دقائق', 600_000],
  ['ar', '١٫٥ س', 5_400_000],
  ['ar', 'يومان ٣ س', 183_600_000],
])('in %s, "%s" is %d ms', (locale, text, ms) =>
  expect(readDuration(durationTranslator(locale)(text))).toBe(ms),
)
