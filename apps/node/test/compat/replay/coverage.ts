/** Sorts the examples of a release's manual into replayed, excluded and missing ones. */
import { exclusions, labelOf } from './exclusions.ts'
import { runsCommand } from './manual.ts'
import { type Example, readExamples, readResults } from './recordings.ts'
import { scenariosOf } from './scenarios.ts'

/** An example counts as replayed only by a step that succeeded in that release. */
export function coverageOf(version: string) {
  const steps: string[] = []
  const fileTexts = new Set<string>()
  for (const { name, since } of scenariosOf(version)) {
    const own = Object.values(readResults(version, name))
      .flat()
      .flatMap(({ run, exit }) => (exit === 0 ? run : []))
    steps.push(...own)
    for (const { file, text } of readExamples(since))
      if (file && own.some((step) => step.includes(file))) fileTexts.add(text)
  }
  const isReplayed = ({ file, text }: Example) =>
    file ? fileTexts.has(text) : steps.some((step) => runsCommand(step, text))
  const examples = readExamples(version)
  const others = examples
    .filter((example) => !isReplayed(example))
    .map(labelOf)
    .map((label) => ({ label, exclusion: exclusions.find(({ pattern }) => pattern.test(label)) }))
  return {
    replayed: examples.length - others.length,
    excluded: others.flatMap(({ label, exclusion }) => (exclusion ? { label, exclusion } : [])),
    missing: others.flatMap(({ label, exclusion }) => (exclusion ? [] : label)),
  }
}

if (import.meta.main) {
  const { replayed, excluded, missing } = coverageOf(process.argv[2] ?? '')
  for (const { label, exclusion } of excluded) console.log(`${exclusion.reason}\t${label.split('\n')[0]}`)
  for (const label of missing) console.log(`MISSING\t${label.split('\n')[0]}`)
  console.log(`${replayed} replayed, ${excluded.length} excluded, ${missing.length} missing`)
}
