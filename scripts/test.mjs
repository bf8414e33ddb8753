// `npm test` and `npm run test:full`: installs what is missing, runs groups of tests one after another, and ends with the
// slowest files and one line of totals.
import { readFileSync } from 'node:fs'
import { parseArgs } from 'node:util'
import { installCondaPrograms } from './lib/conda.mjs'
import { installPrograms } from './lib/debian.mjs'
import { installOlderNodes } from './lib/older-nodes.mjs'
import { prepare, root } from './lib/prepare.mjs'
import { StepError, seconds } from './lib/run.mjs'
import { runGroup } from './lib/runners.mjs'
import { changedFiles, full, named, quick, rest, runnerNames, slowTestsOf } from './lib/selection.mjs'

const help = `npm test                    the quick run: every layer with real parts
npm test -- --changed       the quick run, and the slow tests of the areas that differ from the upstream branch or main
npm test -- --since COMMIT  the same for the areas that differ from this commit
npm test -- NAME…           the tests of a runner (${runnerNames.join(', ')}),
                            or those with NAME in their path
npm run test:full           the quick and the slow tests; needs root
npm test -- --rest          only the slow tests; with --changed or --since, only those of the changed areas
--start-within MINUTES      starts no runner after this time; its files are listed and counted as skipped
--list                      prints the selected files and runs nothing`
const slowestCount = 10
const startedAt = performance.now()

const { flags, words } = readArguments()
const groups = select()
/** One line each in the closing table. */
const outcomes = []
if (flags.list) {
  for (const { runner, files = [''] } of groups)
    for (const path of files) console.log(`${runner.padEnd(12)}${path}`.trimEnd())
} else {
  if (await outcome('prepare', prepareAll))
    for (const group of groups) await outcome(titleOf(group), () => runInTime(group))
  report()
}

function readArguments() {
  const flag = { type: 'boolean' }
  const text = { type: 'string' }
  const options = {
    changed: flag,
    since: text,
    full: flag,
    rest: flag,
    'start-within': text,
    list: flag,
    help: flag,
  }
  try {
    const { values, positionals } = parseArgs({ options, allowPositionals: true })
    if (!/^\d+$/.test(values['start-within'] ?? '0'))
      throw new Error('--start-within takes a whole number of minutes.')
    if (!values.help) return { flags: values, words: positionals }
  } catch (error) {
    stop(`${error.message}\n\n${help}`)
  }
  console.log(help)
  process.exit(0)
}

function stop(message) {
  console.error(message)
  process.exit(2)
}

function select() {
  const isByChange = flags.changed || flags.since !== undefined
  if (words.length > 0) {
    if (isByChange || flags.rest)
      stop(`Names cannot be combined with --changed, --since or --rest.\n\n${help}`)
    return named(words)
  }
  if (isByChange) return [...(flags.rest ? [] : quick()), ...slowTestsOfChange()]
  if (!flags.full && !flags.rest) return quick()
  if (!flags.list && process.getuid() !== 0)
    stop('The slow tests create network namespaces and mounts: run them as root. `npm test` needs no root.')
  return flags.rest ? rest() : full()
}

function slowTestsOfChange() {
  try {
    const { base, files } = changedFiles(flags.since)
    const { groups: slow, areaNames } = slowTestsOf(files)
    const count = slow.flatMap((group) => group.files).length
    const areas = areaNames.join(', ') || 'none'
    console.log(
      `Files changed since ${base.slice(0, 9)}: ${files.length}. Areas: ${areas}. Slow test files: ${count}.`,
    )
    return slow
  } catch (error) {
    return stop(error instanceof StepError ? error.message : error)
  }
}

function titleOf({ runner, part }) {
  return part === 'rest' ? `${runner} (slow)` : runner
}

/** Runs the group, unless the time given with `--start-within` has passed. */
function runInTime(group) {
  const minutes = Number(flags['start-within'] ?? Number.POSITIVE_INFINITY)
  if (performance.now() - startedAt < minutes * 60_000) return runGroup(group)
  const { files = [group.runner] } = group
  console.log(`Not run, because ${minutes} minutes have passed:\n${files.join('\n')}`)
  return { passed: 0, failed: 0, skipped: files.length }
}

async function prepareAll() {
  const needs = (...names) => groups.some(({ runner }) => names.includes(runner))
  const programSets = groups.map(({ runner, part }) => (part === 'quick' ? 'quick' : runner))
  await installPrograms([...programSets, ...(needs('vm') ? ['image'] : [])])
  // The admin's types come with its build, its tests run against it, and the node's tests serve it.
  await prepare({
    admin: needs('typecheck', 'e2e', 'integration', 'packages', 'vm'),
    etcd: needs('integration', 'e2e', 'vm'),
  })
  if (programSets.includes('integration')) await installOlderNodes(root)
  if (groups.some(({ files = [] }) => files.some((path) => path.includes('/tls-clients/'))))
    await installCondaPrograms(root)
  return null
}

/** Runs one part and keeps its sum; what it throws is one failure. Returns whether the part could be run. */
async function outcome(name, work) {
  console.log(`\n== ${name}`)
  const beganAt = performance.now()
  try {
    const sum = await work()
    if (sum) outcomes.push({ name, tookMs: performance.now() - beganAt, ...sum })
    return true
  } catch (error) {
    console.error(error instanceof StepError ? error.message : error)
    outcomes.push({ name, passed: 0, failed: 1, skipped: 0, tookMs: performance.now() - beganAt })
    return false
  }
}

function report() {
  const total = { passed: 0, failed: 0, skipped: 0 }
  console.log('')
  const slowest = outcomes
    .flatMap(({ files = [] }) => files)
    .sort((a, b) => b.tookMs - a.tookMs)
    .slice(0, slowestCount)
  for (const { name, tookMs } of slowest) console.log(`${seconds(tookMs).padEnd(20)}${name}`)
  for (const { failures = [] } of outcomes) for (const each of failures) console.log(`\nFAILED ${each}`)
  console.log('')
  for (const { name, tookMs, ...sum } of outcomes) {
    for (const key of Object.keys(total)) total[key] += sum[key]
    console.log(`${name.padEnd(20)}${line(sum)} (${seconds(tookMs)})`)
  }
  console.log(`${'processor time'.padEnd(20)}${seconds(processorMs())}`)
  console.log(`${'elapsed time'.padEnd(20)}${seconds(performance.now() - startedAt)}`)
  if (words.length > 0 && total.passed + total.failed + total.skipped === 0) {
    console.error(
      `no test matches ${words.join(' ')}: give a runner (${runnerNames.join(', ')}) or part of a file name`,
    )
    total.failed = 1
  }
  console.log(line(total))
  process.exitCode = total.failed > 0 ? 1 : 0
}

/**
 * What all that ran took of the processors, whatever else they had to do meanwhile: user and system time of the children that
 * ended, and of theirs, in hundredths of a second (proc_pid_stat(5), fields 16 and 17).
 */
function processorMs() {
  const stat = readFileSync('/proc/self/stat', 'latin1')
  const fromThird = stat.slice(stat.lastIndexOf(')') + 2).split(' ')
  return (Number(fromThird[13]) + Number(fromThird[14])) * 10
}

function line({ passed, failed, skipped }) {
  return `${passed} passed, ${failed} failed, ${skipped} skipped`
}
