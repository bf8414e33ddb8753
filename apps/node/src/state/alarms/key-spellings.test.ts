import { foldKey, isSameKey } from '@holdfast/api/contract/key-case'
import Database from 'better-sqlite3'
import * as fc from 'fast-check'
import { expect, onTestFinished, test } from 'vitest'
import { prefixGlob, storedSpellings } from './key-spellings.ts'

const key = fc.string({ unit: fc.constantFrom(...'aAäÄσςΣ1[*😀\uffee'), minLength: 1, maxLength: 3 })

test('the skip scan and the pattern find the same spellings as a comparison of every key', async () => {
  const db = new Database(':memory:')
  onTestFinished(() => void db.close())
  const seek = db.prepare('SELECT min(value) FROM json_each(?) WHERE value >= ?').pluck()
  const glob = db.prepare('SELECT value FROM json_each(?) WHERE value GLOB ?').pluck()
  await fc.assert(
    fc.property(fc.array(key, { size: 'large' }), key, (keys, wanted) => {
      const stored = JSON.stringify(keys)
      const matching = keys.filter((each) => foldKey(each).startsWith(foldKey(wanted)))
      const found = storedSpellings(wanted, (from) => seek.get(stored, from) ?? undefined)
      expect(found.sort()).toEqual([...new Set(matching.map((each) => each.slice(0, wanted.length)))].sort())
      expect(glob.all(stored, prefixGlob(wanted))).toEqual(matching)
    }),
    { seed: 1, numRuns: 500 },
  )
})

test('the number of seeks does not grow with the keys', () => {
  const keys = Array.from({ length: 5000 }, (_, n) => `Pump ${n}\nplc`).sort()
  const seeks: string[] = []
  const found = storedSpellings(
    'pump 2500\nPLC',
    (from) => seeks.push(from) && keys.find((each) => each >= from),
  )
  expect([found, seeks.length]).toEqual([['Pump 2500\nplc'], 3])
})

test('letters with several forms are equal, and other characters are not', () => {
  const pairs = [
    ['ACİL', 'acil'],
    ['ΣΟΣ', 'σος'],
    ['Насос', 'НАСОС'],
    ['Maße', 'MASE'],
    ['Säge', 'Sage'],
  ]
  expect(pairs.map(([a, b]) => isSameKey(a, b))).toEqual([true, true, true, false, false])
})
