import * as fc from 'fast-check'
import { expect, test } from 'vitest'
import { plainFileName } from './file-name.ts'

const signs = fc.constantFrom(
  ...[
    '/',
    '\\',
    '..',
    '.',
    ' ',
    ':',
    '*',
    '"',
    '\0',
    '\n',
    '\u202e',
    '\u200b',
    '\u200c',
    '\u200d',
    '\u0301',
    '\ud800',
    'CON',
    'nul',
    'e\u0301',
  ],
  ...['é', '漢', '😀', 'a', 'photo', '.jpg', '.tar.gz'],
)
const hostile = fc
  .tuple(
    fc.array(fc.oneof(signs, fc.string({ unit: 'binary' })), { maxLength: 40 }),
    fc.constantFrom(1, 1, 200),
  )
  .map(([parts, times]) => parts.join('').repeat(times))

test('whatever a name is, what is made of it can be stored anywhere, and made again it is the same', async () => {
  await fc.assert(
    fc.property(hostile, (given) => {
      const name = plainFileName(given)
      expect(name).not.toBe('')
      expect(Buffer.byteLength(name)).toBeLessThanOrEqual(240)
      expect(name).not.toMatch(
        /[/\\<>:"|?*\p{Cc}]|(?![\u200c\u200d])\p{Cf}|^( |\.[ .])|[ .]$|^(con|prn|aux|nul|com\d|lpt\d)(\.|$)/iu,
      )
      expect(plainFileName(name)).toBe(name)
    }),
    { numRuns: 2000 },
  )
})

test('a long name keeps its beginning and its ending', () => {
  expect(plainFileName(`${'漢'.repeat(4096)}.jpg`)).toBe(`${'漢'.repeat(78)}.jpg`)
  expect(plainFileName('report.pdf')).toBe('report.pdf')
})

test('regression: a leading dot stays', () => {
  const names = ['.env', '.gitignore', '.env.local', ' .env', '..env', '. env', '.', '..', '../.ssh']
  expect(names.map(plainFileName).join('|')).toBe('.env|.gitignore|.env.local|.env|.env|env|file|file|.ssh')
})

test('regression: joiners stay where a name is spelt with them, and nowhere else', () => {
  const joined = ['می\u200cخواهم.txt', 'क्\u200dष.pdf', 'ශ්\u200dරී.jpg', '👩🏽\u200d🚒.png', '🏳️\u200d🌈.png']
  for (const name of joined) expect(plainFileName(name)).toBe(name)
  expect(plainFileName('\u200dplan\u200d\u200c.\u200dpdf')).toBe('plan.pdf')
})
