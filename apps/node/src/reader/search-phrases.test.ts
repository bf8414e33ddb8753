import { parseSearchQuery } from '@holdfast/api/contract/search-query'
import { openDatabase } from '@holdfast/db'
import * as fc from 'fast-check'
import { afterAll, expect, test } from 'vitest'
import { ErasureFacility } from '../state/erasure-fixture.ts'
import { owner } from '../state/machine-fixture.ts'
import { SearchIndex } from './search-index.ts'
import { hasAll, isExcluded, wantedIn } from './search-words.ts'

const texts = [
  'fw v2.4.1',
  ...['ping 10.0.1.7', 'ping 10.1.0.7', 'ping 10.7.1.0', 'ping 10.0.1.70', 'ping 10.0.1.170'],
  ...['pump 3 failed', 'pump 4 failed at berth 3', 'pump test', 'latest pump', 'pumphouse 3'],
  ...['Straße', 'Tromsø', 'ŁÓDŹ', 'room -18', 'push --force', 'P-101 leaks', 'rm -rf tmp', 'rm rf'],
  ...['3号泵停机检修', '泵3号检修', 'due 2026-03-01', 'due 2026-01-03'],
]
const facility = new ErasureFacility()
const [from = 0] = texts.map((text) => facility.send(owner, text))
const index = new SearchIndex(facility.db, openDatabase(`${facility.file}.search`, { role: 'writer' }))
index.open()
while (index.step());
afterAll(() => {
  index.close()
  facility[Symbol.dispose]()
})

function search(query: string) {
  const { words: text, excluded } = parseSearchQuery(query)
  const channels = [{ no: 1, id: 'c_1', from }]
  return index.search({ text, excluded, channels, offset: 0, limit: 100 }).hits.toReversed()
}
const find = (query: string): string[] => search(query).map(({ entry }) => JSON.parse(entry).body)

test.for<[string, string[]]>([
  ['10.0.1.7', ['ping 10.0.1.7']],
  ['2.4.1', ['fw v2.4.1']],
  ['ping 10.0.1 -10.0.1.70', ['ping 10.0.1.7', 'ping 10.0.1.170']],
  ['"10.0.1.7"', ['ping 10.0.1.7']],
  ['10.0.1', ['ping 10.0.1.7', 'ping 10.0.1.70', 'ping 10.0.1.170']],
  ['2026-03-01', ['due 2026-03-01']],
  ['"pump 3"', ['pump 3 failed']],
  ['„pump 3 fai', ['pump 3 failed']],
  ['"pump 3 fai"', []],
  ['pump 3', ['pump 3 failed', 'pump 4 failed at berth 3', 'pumphouse 3']],
  ['"house"', ['pumphouse 3']],
  ['"3号泵"', ['3号泵停机检修']],
  ['"泵3号"', ['泵3号检修']],
  ['pump -test -failed', ['latest pump', 'pumphouse 3']],
  ['failed -"pump 3"', ['pump 4 failed at berth 3']],
  ['检修 -停机', ['泵3号检修']],
  ['room -18', ['room -18']],
  ['push --force', ['push --force']],
  ['P-101', ['P-101 leaks']],
  ['rm -rf', ['rm -rf tmp']],
  ['strasse', ['Straße']],
  ['STRAẞE', ['Straße']],
  ['tromso', ['Tromsø']],
  ['lodz', ['ŁÓDŹ']],
])('%s finds %j', ([query, bodies]) => {
  expect(find(query)).toEqual(bodies)
})

test('an exclusion needs no word beside a filter', () => {
  expect(find('in:ops -ping')).toEqual(texts.filter((text) => !text.startsWith('ping')))
})

test('a phrase is highlighted as a whole', () => {
  expect(search('"pump 3"')[0]?.snippet).toBe('\u2068pump 3\u2069 failed')
})

test('property: the index and the matcher for queued messages agree', async () => {
  const piece = fc.constantFrom(...'pump |3|"| -|rf|rm |test |10.|0.|1|泵|号|检修| |*| NOT '.split('|'))
  await fc.assert(
    fc.property(fc.array(piece, { minLength: 1, maxLength: 5 }), (pieces) => {
      const query = pieces.join('')
      const { words, excluded } = parseSearchQuery(query)
      const wanted = wantedIn(words)
      const matches = (text: string) => hasAll(text, wanted) && !isExcluded(text, excluded)
      expect(find(query)).toEqual(words !== '' && wanted.length === 0 ? [] : texts.filter(matches))
    }),
    { numRuns: 500 },
  )
})
