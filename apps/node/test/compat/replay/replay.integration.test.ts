/** This version gives the results that the latest release gave. See README.md. */
import { beforeAll, describe, expect, test } from 'vitest'
import { repoRoot } from '../../source-files.ts'
import { breaks } from './breaks.ts'
import { faults } from './compare.ts'
import { readResults } from './recordings.ts'
import { type Run, runScenario, scenarioGuardMs, scenarios } from './scenarios.ts'

describe.concurrent.each(scenarios)('$name', (scenario) => {
  let run: Run
  beforeAll(async () => {
    run = await runScenario(scenario, repoRoot)
  }, 2 * scenarioGuardMs)

  for (const [name, recorded] of Object.entries(readResults(scenario.name)))
    test(name, () => {
      const own = breaks.filter((each) => each.scenario === scenario.name && each.case === name)
      expect(faults(recorded, run.results[name] ?? [], own), run.transcripts[name]).toEqual([])
    })
})
