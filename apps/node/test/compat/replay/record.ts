/** `npm run release:replay -- [SCENARIO...]`: records the latest release's results for the named scenarios; by default, for all. */
import { buildRelease, latestRelease } from '../release-build.ts'
import { extractExamples } from './manual.ts'
import { writeRecording } from './recordings.ts'
import { runScenario, scenarios } from './scenarios.ts'

const chosen = process.argv.slice(2)
const names = scenarios.map(({ name }) => name)
const unknown = chosen.find((name) => !names.includes(name))
if (unknown !== undefined) {
  console.error(`release:replay: ${unknown} is not one of ${names.join(', ')}`)
  process.exit(2)
}

const { root, version } = await buildRelease(latestRelease)
writeRecording('manual', extractExamples(root))
for (const scenario of scenarios.filter(({ name }) => chosen.length === 0 || chosen.includes(name))) {
  const { results, transcripts } = await runScenario(scenario, root)
  writeRecording(scenario.name, results)
  console.log(`Recorded ${scenario.name} with ${version}`)
  for (const [name, steps] of Object.entries(results))
    if (steps.some(({ exit }) => exit !== 0))
      console.log(`Check the failure in "${name}":\n${transcripts[name]}`)
}
