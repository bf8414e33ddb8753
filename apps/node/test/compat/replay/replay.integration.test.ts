/** This version gives the results that each release gave. See README.md. */
import { beforeAll, describe, expect, test } from 'vitest'
import { repoRoot } from '../../source-files.ts'
import { releases } from '../release-build.ts'
import { faults } from './compare.ts'
import { corrections } from './corrections.ts'
import { readResults } from './recordings.ts'
import { type Run, runScenario, scenarioGuardMs, scenarios, scenariosOf } from './scenarios.ts'

describe.concurrent.each(scenarios)('$name', (scenario) => {
  let run: Run
  beforeAll(async () => {
    run = await runScenario(scenario, repoRoot)
  }, 2 * scenarioGuardMs)

  for (const { version } of releases.filter((each) => scenariosOf(each.version).includes(scenario)))
    for (const [name, recorded] of Object.entries(readResults(version, scenario.name)))
      test(`${name}, as in ${version}`, () => {
        const own = corrections.filter(
          (each) => each.scenario === scenario.name && each.case === name && each.releases.includes(version),
        )
        expect(faults(recorded, run.results[name] ?? [], own), run.transcripts[name]).toEqual([])
      })
})
