import * as fc from 'fast-check'
import { expect, test } from 'vitest'
import {
  filterText,
  parseSearchQuery,
  queryTokens,
  type SearchQuery,
  unknownFilterIn,
} from './search-query.ts'

const empty: SearchQuery = {
  words: '',
  excluded: [],
  from: [],
  in: [],
  hasFile: false,
  before: [],
  after: [],
  on: [],
  problem: null,
}

test.for<[string, Partial<SearchQuery>]>([
  ['pump From:@anna in:#ops valve', { words: 'pump valve', from: ['@anna'], in: ['#ops'] }],
  ['from:"Anna Berg" from:@“Ben Ito” in:@ben', { from: ['Anna Berg', '@Ben Ito'], in: ['@ben'] }],
  ['from:"Anna Be', { from: ['Anna Be'] }],
  [
    'has:FILE before:2028-02-29 after:Yesterday',
    { hasFile: true, before: ['2028-02-29'], after: ['yesterday'] },
  ],
  ['delivery from: Hamburg', { words: 'delivery from: Hamburg' }],
  ['"seen in:ops" login:anna 12:30', { words: '"seen in:ops" login:anna 12:30' }],
  ['2" pipe has:file', { words: '2" pipe', hasFile: true }],
  ['before:2026-02-29', { problem: { filter: 'before', value: '2026-02-29' } }],
  ['after:3/4/2026 has:link', { problem: { filter: 'after', value: '3/4/2026' } }],
  ['on:2026-03-01 ON:Today', { on: ['2026-03-01', 'today'] }],
  ['"on:call"', { words: '"on:call"' }],
  ...['gestern', '1.3.', '2026年3月2日'].map((value): [string, Partial<SearchQuery>] => [
    `on:${value}`,
    { problem: { filter: 'on', value } },
  ]),
  ['on:２０２６－０３－０２ on:٢٠٢٦-٠٣-٠٢ on:tomorrow', { on: ['2026-03-02', '2026-03-02', 'tomorrow'] }],
  ['ｆｒｏｍ：田中太郎 has：file', { from: ['田中太郎'], hasFile: true }],
  ['on:1/3/2026', { problem: { filter: 'on', value: '1/3/2026' } }],
  ['pump -test -“dry run” -P-101 -泵', { words: 'pump', excluded: ['test', 'dry run', 'P-101', '泵'] }],
  ['in:ops -test', { in: ['ops'], excluded: ['test'] }],
  ['room -18 -.5 --force -v P-101 - "a -b" -""', { words: 'room -18 -.5 --force -v P-101 - "a -b" -""' }],
  ['-rf -test', { words: '-rf -test' }],
  ['-from:anna', { problem: { filter: '-', value: 'from' } }],
  ['has:link', { problem: { filter: 'has', value: 'link' } }],
])('%s', ([text, parsed]) => {
  expect(parseSearchQuery(text)).toEqual({ ...empty, ...parsed })
})

function seeded(offset: number) {
  let state = offset + (fc.readConfigureGlobal().seed ?? 1)
  return <T>(choices: readonly T[]): T => {
    state = (state * 48_271) % 2_147_483_647
    return choices[state % choices.length] as T
  }
}

test('property: a query built from words and filters parses into the same words and filters', () => {
  const pick = seeded(31)
  const names = ['me', '@anna', '#night-watch', 'Zoë van Dijk', 'مها علي', 'has:file', 'a in:b']
  for (let run = 0; run < 1000; run++) {
    const expected = structuredClone(empty)
    const words: string[] = []
    const parts = Array.from({ length: pick([0, 1, 3, 8]) }, () => {
      const kind = pick(['word', 'from', 'in', 'has', 'before', 'after'] as const)
      if (kind === 'word') {
        words.push(pick(['pump', '发电机', 'in:', 'min:3', '"from:me too"', '*']))
        return words.at(-1)
      }
      if (kind === 'has') {
        expected.hasFile = true
        return 'has:file'
      }
      const value = pick(kind === 'from' || kind === 'in' ? names : ['today', '2026-12-31'])
      expected[kind].push(value)
      return filterText(kind, value)
    })
    const text = parts.join(pick([' ', '  ', '\t', '\u3000']))
    expect(parseSearchQuery(text), text).toEqual({ ...expected, words: words.join(' ') })
  }
})

test('property: the tokens of any text cover all of it except white space, in order', () => {
  const pick = seeded(4)
  const pieces = [
    'from:',
    'IN:',
    'has:',
    'before:',
    '"',
    '“',
    ' ',
    '\n',
    '@',
    '#',
    ':',
    'a',
    '2026-13-01',
    '\ud83d',
  ]
  for (let run = 0; run < 2000; run++) {
    const text = Array.from({ length: pick([1, 4, 12, 40]) }, () => pick(pieces)).join('')
    const tokens = queryTokens(text)
    const covered = tokens.map(({ start, end }) => text.slice(start, end)).join('')
    expect(covered.replace(/\s/g, ''), text).toBe(text.replace(/\s/g, ''))
    const query = parseSearchQuery(text)
    expect([...query.from, ...query.in], text).not.toContain('')
  }
})

test('a word is reported as an unknown filter only if it looks like one', () => {
  expect(['pump von:anna', 'من：آنا'].map(unknownFilterIn)).toEqual(['von', 'من'])
  expect(unknownFilterIn('from:anna https://x 12:30 C:logs note: "von:anna"')).toBeUndefined()
})
