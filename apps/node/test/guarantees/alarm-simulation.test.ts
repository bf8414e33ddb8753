import { mkdirSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { expect, test } from 'vitest'
import { cases } from '../effort.ts'
import { seedRange } from '../seed.ts'
import { check } from './checker.ts'
import { nights } from './duty/plans.ts'
import type { Ledger } from './ledger.ts'
import { playDutyNight } from './model/duty-night.ts'
import { playNightShift } from './model/night-shift.ts'
import { formatTally } from './tally.ts'
import { compareTimelines } from './timelines.ts'

const seeds = seedRange(cases(5))
/** A hang guard. */
const timeout = 600_000
const results = join(import.meta.dirname, '../../../../test-results')

function expectGuarantees(name: string, ledger: Ledger, errors: string[] = []): void {
  const { tally, breaches } = check(ledger)
  const file = join(results, `alarm-ledger-${name}.jsonl`)
  mkdirSync(results, { recursive: true })
  writeFileSync(file, ledger.entries.map((each) => JSON.stringify(each)).join('\n'))
  expect([...breaches, ...errors], `${formatTally(tally)}; ledger: ${file}`).toEqual([])
  const { matched, differences } = compareTimelines(ledger, {
    delayMs: 1500,
    deadConnectionMs: 0,
    crashMs: 0,
  })
  expect(differences, `ledger: ${file}`).toEqual([])
  expect(matched).toBeGreaterThanOrEqual(tally.rung)
  expect(tally.rung).toBeGreaterThan(0)
  expect(tally).toMatchObject({ missed: 0, needless: 0, refused: 0 })
}

test.each(seeds)('the alarm guarantees hold in random history %i', { timeout }, async (seed) => {
  await playNightShift(seed, (ledger) => expectGuarantees(String(seed), ledger))
})

const dutyRuns = [
  ['the start of daylight saving time', 'core', 'site'],
  ['the end of daylight saving time', 'site', 'core'],
  ['midnight', 'site', 'site'],
] as const

for (const [index, [night, holdersAt, sourceAt]] of dutyRuns.entries())
  test(`alarms ring exactly the people on duty across ${night}`, { timeout }, async () => {
    const variant = { holdersAt, sourceAt, hasAllScenarios: index < cases(dutyRuns.length) }
    await playDutyNight(nights[night], variant, (ledger, errors) =>
      expectGuarantees(`duty-${index + 1}`, ledger, errors),
    )
  })
