import { mkdirSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { expect, test } from 'vitest'
import { cases } from '../../effort.ts'
import { seedRange } from '../../seed.ts'
import { repoRoot } from '../../source-files.ts'
import { probes } from './probes.ts'
import { operationNames, playHistory } from './run.ts'
import { streamNames } from './streams.ts'

const seeds = seedRange(cases(5))
const skipped = process.env.TEST_SKIP?.split(',').filter(Boolean) ?? []
/** A hang guard. */
const timeout = 600_000
const results = join(repoRoot, 'test-results')

test.for(seeds)(
  'exactly the entitled readers see each text in random history %i',
  { timeout },
  async (seed) => {
    expect(operationNames, 'TEST_SKIP').toEqual(expect.arrayContaining(skipped))
    const { violations, history, exercised } = await playHistory(seed, skipped)
    const file = join(results, `access-history-${seed}.txt`)
    mkdirSync(results, { recursive: true })
    writeFileSync(file, [...history, ...violations, ''].join('\n'))
    expect(violations, [...violations, `history: ${file}`].join('\n')).toEqual([])
    const paths = [...Object.keys(probes), ...streamNames, 'sweep']
    if (skipped.length === 0)
      expect(
        paths.filter((name) => !exercised.has(name)),
        'paths that never showed a text',
      ).toEqual([])
  },
)
