// `npm test` and `npm run test:full`: selects the tests, installs and builds what they need, and starts scripts/tests/run.ts.
import { mkdirSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { parseArgs } from 'node:util'
import { installCondaPrograms } from './lib/conda.mjs'
import { installPrograms } from './lib/debian.mjs'
import { installEtcd } from './lib/etcd.mjs'
import { pinnedNode, prepare, root } from './lib/prepare.mjs'
import { allFinished, run, StepError } from './lib/run.mjs'
import { ci, full, named, quick, runnerNames } from './lib/selection.mjs'

const help = `npm test            the quick tier: every layer with real parts
npm test -- --ci    the CI tier, which includes the quick one: every feature; needs root
npm run test:full   all 3 tiers, including VMs, with a new seed and in shuffled order; needs root
npm test -- NAME…   the tests of a runner (${runnerNames.join(', ')}),
                    or those with NAME in their path; with --full, under a new seed
--stalls            pauses the processes of the tests at random, to expose races
--list              prints the selected files and runs nothing`

const { flags, words } = readArguments()
const tier = flags.full ? 'full' : flags.ci ? 'ci' : words.length === 0 ? 'quick' : undefined
const groups = select()
if (flags.list) {
  for (const { runner, files = [''] } of groups)
    for (const path of files) console.log(`${runner.padEnd(12)}${path}`.trimEnd())
} else {
  try {
    await prepareAll()
    process.exitCode = await runAll()
  } catch (error) {
    console.error(error instanceof StepError ? error.message : error)
    console.log('0 passed, 1 failed, 0 skipped')
    process.exitCode = 1
  }
}

function readArguments() {
  const flag = { type: 'boolean' }
  const options = { ci: flag, full: flag, stalls: flag, list: flag, help: flag }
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
  if (words.length > 0) {
    const found = named(words)
    if (found.length > 0) return found
    stop(
      `No test matches ${words.join(' ')}. Give a runner (${runnerNames.join(', ')}) or part of a file name.`,
    )
  }
  if (tier === 'quick') return quick()
  if (!flags.list && process.getuid() !== 0)
    stop('These tests create network namespaces and mounts: run them as root. `npm test` needs no root.')
  return flags.ci ? ci() : full()
}

/** Downloads run beside the builds. */
async function prepareAll() {
  const runners = groups.map(({ runner }) => (runner === 'short-drill' ? 'drill' : runner))
  const needs = (...names) => runners.some((runner) => names.includes(runner))
  const selects = (pattern) => groups.some(({ files = [] }) => files.some((path) => pattern.test(path)))
  const programSets = tier === 'quick' ? ['quick'] : [...runners]
  if (needs('vm', 'release')) programSets.push('image', 'vm')
  if (selects(/browsers\/core-story/)) programSets.push('browsers')
  if (process.env.HOLDFAST_SCREENSHOTS === '1') programSets.push('pictures')
  await allFinished([
    installPrograms(programSets),
    // The admin's types come with its build, its tests run against it, and the node's tests serve it.
    prepare({
      admin: needs('typecheck', 'e2e', 'integration', 'drill', 'packages', 'vm'),
      // No test of the quick tier reads the manual or a Brotli copy.
      finish: tier !== 'quick',
    }),
    (needs('drill') || selects(/(tls-clients|ntfy-\w+)\.integration/)) && installCondaPrograms(root),
  ])
  // A new machine may have learned its Debian mirror only from the installation above.
  if (needs('integration', 'e2e', 'drill', 'vm')) await installEtcd(root, { required: true })
}

async function runAll() {
  const plan = join(root, 'test-results/plan.json')
  mkdirSync(join(root, 'test-results'), { recursive: true })
  writeFileSync(plan, JSON.stringify({ groups, tier, hasStalls: flags.stalls }))
  return (await run(pinnedNode, ['scripts/tests/run.ts', plan], { cwd: root, show: true })).status
}
