/** `npm run release:replay -- [VERSION...] [SCENARIO...]`: records the named releases and scenarios; by default, all. */
import { buildRelease, releases } from '../release-build.ts'
import { extractExamples } from './manual.ts'
import { writeRecording } from './recordings.ts'
import { runScenario, scenarios, scenariosOf } from './scenarios.ts'

const words = process.argv.slice(2)
const versions = releases.map(({ version }) => version)
const names = scenarios.map(({ name }) => name)
const isChosen = (one: string, all: string[]) =>
  words.includes(one) || !all.some((each) => words.includes(each))

const unknown = words.find((word) => !versions.includes(word) && !names.includes(word))
if (unknown !== undefined) {
  console.error(`release:replay: ${unknown} is not one of ${[...versions, ...names].join(', ')}`)
  process.exit(2)
}

for (const release of releases.filter(({ version }) => isChosen(version, versions))) {
  const { root, version } = await buildRelease(release)
  writeRecording(version, 'manual', extractExamples(root))
  for (const scenario of scenariosOf(version).filter(({ name }) => isChosen(name, names))) {
    const { results, transcripts } = await runScenario(scenario, root)
    writeRecording(version, scenario.name, results)
    console.log(`Recorded ${scenario.name} for ${version}`)
    for (const [name, steps] of Object.entries(results))
      if (steps.some(({ exit }) => exit !== 0))
        console.log(`Check the failure in "${name}":\n${transcripts[name]}`)
  }
}
