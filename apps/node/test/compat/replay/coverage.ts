/** Sorts the examples of the latest release's manual into replayed, excluded and missing ones. */
import { type Exclusion, exclusions, labelOf } from './exclusions.ts'
import { runsCommand } from './manual.ts'
import { type Example, readExamples, readResults } from './recordings.ts'
import { scenarios } from './scenarios.ts'

interface Coverage {
  replayed: number
  excluded: { label: string; exclusion: Exclusion }[]
  missing: string[]
}

/** An example counts as replayed only by a step that succeeded in the release. */
export function coverage(): Coverage {
  const steps = scenarios
    .flatMap(({ name }) => Object.values(readResults(name)).flat())
    .flatMap(({ run, exit }) => (exit === 0 ? run : []))
  const isReplayed = ({ file, text }: Example) =>
    steps.some((step) => (file ? step.includes(file) : runsCommand(step, text)))
  const examples = readExamples()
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
  const { replayed, excluded, missing } = coverage()
  for (const { label, exclusion } of excluded) console.log(`${exclusion.reason}\t${label.split('\n')[0]}`)
  for (const label of missing) console.log(`MISSING\t${label.split('\n')[0]}`)
  console.log(`${replayed} replayed, ${excluded.length} excluded, ${missing.length} missing`)
}
