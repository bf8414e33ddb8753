/** Standard English: the words that operators and engineers use, in documents, comments, messages and test titles. */
import { expect, test } from 'vitest'
import { textFiles } from './source-files.ts'

/** What not to write, and what to write instead. */
const better: readonly (readonly [words: string, instead: string])[] = [
  ['anew', 'again, restart, rebuild'],
  ['whoever|whomever|whosoever', 'anyone who, people who, a client that'],
  // A word follows: `mend` alone is a field of findings in JSON output.
  ['mends|mended|mending|mend(?= \\w)', 'fix, repair'],
  ['mightier', 'with more rights, with a role above'],
  ['can not', 'cannot'],
  ['he|him|his|himself', 'they, them, their; it for a program'],
  ['setup codes?', 'set-up code'],
  // The commands are `login` and `logout`; "log in" alone may be about a log.
  ['logged (?:in|out)|logging (?:in|out)|log in(?= again| until| first)', 'sign in, sign out'],
]

/** Those of them that can be a later word of a name, as in `startAnew`. */
const inNames = /(?<=[a-z])(?:Anew|Who(?:m|so)?ever|Mend(?:s|ed|ing)?|Mightier)(?![a-z])/g

const excepted = new Set([
  // The list itself.
  'apps/node/test/wording.test.ts',
  // Invented people talk about each other.
  'apps/node/src/demo/conversations.ts',
])

test('sizes have one unit in all that people read: 1 KB has 1024 bytes', () => {
  const found = textFiles()
    // What measures tells both apart, and sfdisk knows its own.
    .filter(({ path }) => !path.startsWith('bench/') && path !== 'appliance/image/disk.mjs')
    .filter(({ text }) => /\b[KMGT]iB\b/.test(text))
  expect(found.map(({ path }) => path)).toEqual([])
})

test('texts use standard English', () => {
  const rules = better.map(([words, instead]) => ({ found: new RegExp(`\\b(?:${words})\\b`, 'gi'), instead }))
  rules.push({ found: inNames, instead: 'the same as in texts' })
  const breaches = textFiles()
    .filter(({ path }) => !excepted.has(path))
    .flatMap(({ path, text }) =>
      text
        .split('\n')
        .flatMap((line, index) =>
          rules.flatMap(({ found, instead }) =>
            [...line.matchAll(found)].map(([word]) => `${path}:${index + 1}: "${word}", better: ${instead}`),
          ),
        ),
    )
  expect(breaches).toEqual([])
})
