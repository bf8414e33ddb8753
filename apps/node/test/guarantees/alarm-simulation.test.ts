import { mkdirSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { expect, test } from 'vitest'
import { cases } from '../effort.ts'
import { check } from './checker.ts'
import { playNightShift } from './model/night-shift.ts'
import { formatTally } from './tally.ts'

const firstSeed = Number(process.env.TEST_SEED ?? 1)
const seeds = Array.from({ length: cases(5) }, (_, index) => firstSeed + index)
/** A hang guard. */
const timeout = 600_000
const results = join(import.meta.dirname, '../../../../test-results')

test.each(seeds)('the alarm guarantees hold in random history %i', { timeout }, async (seed) => {
  const { tally, breaches, entries } = await playNightShift(seed, (ledger) => ({
    ...check(ledger),
    entries: ledger.entries,
  }))
  const file = join(results, `alarm-ledger-${seed}.jsonl`)
  mkdirSync(results, { recursive: true })
  writeFileSync(file, entries.map((each) => JSON.stringify(each)).join('\n'))
  expect(breaches, `${formatTally(tally)}; ledger: ${file}`).toEqual([])
  expect(tally.rung).toBeGreaterThan(0)
  expect(tally.refused).toBe(0)
})
