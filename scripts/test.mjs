// `npm test` and `npm run test:full`: installs what is missing, runs groups of tests one after another, and ends with the
// slowest files and one line of totals.
import { mkdirSync, readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { parseArgs } from 'node:util'
import { installCondaPrograms } from './lib/conda.mjs'
import { installPrograms } from './lib/debian.mjs'
import { installOlderNodes } from './lib/older-nodes.mjs'
import { prepare, root } from './lib/prepare.mjs'
import { StepError, seconds } from './lib/run.mjs'
import { runGroup } from './lib/runners.mjs'
import { ci, full, named, quick, runnerNames } from './lib/selection.mjs'

const help = `npm test            the quick tier: every layer with real parts
npm test -- --ci    the tests that .ci/run adds to it: every feature; needs root
npm run test:full   all 3 tiers, including VMs and builds of earlier releases; needs root
npm test -- NAME…   the tests of a runner (${runnerNames.join(', ')}),
                    or those with NAME in their path
--list              prints the selected files and runs nothing`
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
    for (const group of groups) await outcome(group.runner, () => runGroup(group))
  report()
}

function readArguments() {
  const flag = { type: 'boolean' }
  const options = { ci: flag, full: flag, list: flag, help: flag }
  try {
    const { values, positionals } = parseArgs({ options, allowPositionals: true })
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
  if (flags.ci && (flags.full || words.length > 0))
    stop(`--ci cannot be combined with names or --full.\n\n${help}`)
  if (words.length > 0) return named(words)
  if (!flags.full && !flags.ci) return quick()
  if (!flags.list && process.getuid() !== 0)
    stop('These tests create network namespaces and mounts: run them as root. `npm test` needs no root.')
  return flags.ci ? ci() : full()
}

async function prepareAll() {
  const needs = (...names) => groups.some(({ runner }) => names.includes(runner))
  const programSets = groups.map(({ runner, tier }) => (tier === 'quick' ? 'quick' : runner))
  await installPrograms([...programSets, ...(needs('vm', 'release') ? ['image', 'vm'] : [])])
  // The admin's types come with its build, its tests run against it, and the node's tests serve it.
  await prepare({
    admin: needs('typecheck', 'e2e', 'integration', 'drill', 'packages', 'vm'),
    etcd: needs('integration', 'e2e', 'drill', 'vm'),
  })
  const selects = (pattern) => groups.some(({ files = [] }) => files.some((path) => pattern.test(path)))
  if (selects(/browsers\/core-story/)) await installPrograms(['browsers'])
  if (programSets.includes('integration')) await installOlderNodes(root)
  if (needs('drill') || selects(/(tls-clients|ntfy-\w+)\.integration/)) await installCondaPrograms(root)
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
  const slowest = outcomes.flatMap(({ files = [] }) => files).sort((a, b) => b.tookMs - a.tookMs)
  mkdirSync(join(root, 'test-results'), { recursive: true })
  writeFileSync(
    join(root, 'test-results/durations.tsv'),
    slowest.map(({ name, tookMs }) => `${(tookMs / 1000).toFixed(1)}\t${name}\n`).join(''),
  )
  for (const { name, tookMs } of slowest.slice(0, slowestCount))
    console.log(`${seconds(tookMs).padEnd(20)}${name}`)
  const failures = outcomes.flatMap((outcome) => outcome.failures ?? [])
  for (const each of failures) console.log(`\nFAILED ${each}`)
  // A truncated log keeps its end, where page snapshots would otherwise displace the errors.
  if (failures.length > 1)
    for (const each of failures) console.log(`\nIn short: ${each.split('\n').slice(0, 6).join('\n')}`)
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
  process.exitCode = total.failed + total.skipped > 0 ? 1 : 0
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
