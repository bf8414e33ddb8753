/** Runs the plan that scripts/test.mjs has prepared, and ends with the most expensive files, the failures and one line of totals. */
import { randomInt } from 'node:crypto'
import { mkdirSync, readFileSync, writeFileSync } from 'node:fs'
import { availableParallelism } from 'node:os'
import { join, relative } from 'node:path'
import { processorMs } from '../../apps/node/test/queue/processor-time.ts'
import { root } from '../lib/prepare.mjs'
import { seconds } from '../lib/run.mjs'
import budgets from './budget.json' with { type: 'json' }
import { countLines, overruns } from './budget.ts'
import { whenIdle } from './idle.ts'
import { type FileCost, Queue } from './queue.ts'
import type { Sums } from './reports.ts'
import { type Group, type Plan, resultsFolder, runGroup, runsAlone } from './runners.ts'
import { injectStalls } from './stalls.ts'

/** Tests with real nodes wait for elections, leases and timers about half of the time. */
const slotsPerCore = 2
/** The checks and the longest files start first, and the short unit tests fill the end. */
const order = [/^\w+$|run-drill\.ts$|alarm-table\.test\.ts$/, /\.integration\.test\.ts$/, /\.spec\.ts$/, /./]
const listedFiles = 10
/** A file that takes less gets no line of progress. */
const reportedMs = 2000

const plan: Plan = JSON.parse(readFileSync(String(process.argv[2]), 'utf8'))
const budget = plan.tier === 'quick' || plan.tier === 'ci' ? budgets[plan.tier] : undefined
const costs = new Map<string, FileCost>()
const outcomes = new Map<string, Sums>()

if (plan.tier === 'full') process.env.TEST_SEED ??= String(randomInt(2, 2 ** 31))
const { TEST_SEED: seed } = process.env
if (seed !== undefined) console.log(`Seed: TEST_SEED=${seed}`)
await runAll()
if (budget) {
  const failures = overruns([...costs.values()], budget)
  outcomes.set('budget', {
    passed: failures.length > 0 ? 0 : 1,
    failed: failures.length,
    skipped: 0,
    failures,
  })
}
report()

async function runAll(): Promise<void> {
  using queue = new Queue({
    slots: slotsPerCore * availableParallelism(),
    rankOf: (file) => order.findIndex((pattern) => pattern.test(file)),
    onDone: record,
  })
  using _filling = whenIdle(() => queue.startExtra())
  using _stalls = plan.hasStalls ? injectStalls() : null
  const runOne = async (group: Group) => {
    const sums = await runGroup(group, plan, queue).catch((error: Error) => ({
      passed: 0,
      failed: 1,
      skipped: 0,
      failures: [`${group.runner}: ${error.message}`],
    }))
    outcomes.set(group.runner, sums)
    console.log(`== ${group.runner}: ${totalsOf(sums)} after ${seconds(performance.now())}`)
  }
  await Promise.all(plan.groups.filter((group) => !runsAlone(group)).map(runOne))
  for (const group of plan.groups.filter(runsAlone)) await runOne(group)
}

/** Playwright takes a slot for each test, so a file may be reported several times. */
function record(reported: FileCost): void {
  const cost = { ...reported, file: relative(root, reported.file) }
  if (cost.elapsedMs >= reportedMs) console.log(`${seconds(cost.elapsedMs).padStart(12)}  ${cost.file}`)
  const earlier = costs.get(cost.file)
  for (const key of ['processorMs', 'elapsedMs', 'daemons', 'commands', 'contexts'] as const)
    cost[key] += earlier?.[key] ?? 0
  costs.set(cost.file, cost)
}

function report(): void {
  const files = [...costs.values()].sort((a, b) => b.processorMs - a.processorMs)
  writeCosts(files)
  if (files.length > 0) console.log('\nMost processor time (test-results/costs.tsv has all files):')
  for (const cost of files.slice(0, listedFiles))
    console.log(`${seconds(cost.processorMs).padStart(12)}  ${cost.file}`)

  const all = [...outcomes.values()]
  const failures = all.flatMap((sums) => sums.failures)
  for (const each of failures) console.log(`\nFAILED ${each}`)
  // A truncated log keeps its end, where page snapshots would otherwise displace the errors.
  if (failures.length > 1)
    for (const each of failures) console.log(`\nIn short: ${each.split('\n').slice(0, 6).join('\n')}`)

  const table: [string, string][] = [
    ...[...outcomes].map(([name, sums]): [string, string] => [name, totalsOf(sums)]),
    ...countLines(files, budget),
    ['processor time', seconds(processorMs())],
    ['elapsed time', seconds(performance.now())],
  ]
  if (seed !== undefined) table.push(['seed', `TEST_SEED=${seed}`])
  console.log(`\n${table.map(([name, value]) => `${name.padEnd(20)}${value}`).join('\n')}`)
  const sumOf = (key: 'passed' | 'failed' | 'skipped') => all.reduce((sum, sums) => sum + sums[key], 0)
  console.log(totalsOf({ passed: sumOf('passed'), failed: sumOf('failed'), skipped: sumOf('skipped') }))
  process.exitCode = sumOf('failed') + sumOf('skipped') > 0 ? 1 : 0
}

function writeCosts(files: readonly FileCost[]): void {
  const inSeconds = (ms: number) => (ms / 1000).toFixed(1)
  const rows = [
    ['processor s', 'elapsed s', 'daemons', 'commands', 'contexts', 'file'],
    ...files.map((cost) => [
      inSeconds(cost.processorMs),
      inSeconds(cost.elapsedMs),
      cost.daemons,
      cost.commands,
      cost.contexts,
      cost.file,
    ]),
  ]
  mkdirSync(resultsFolder, { recursive: true })
  writeFileSync(join(resultsFolder, 'costs.tsv'), rows.map((row) => `${row.join('\t')}\n`).join(''))
}

function totalsOf({ passed, failed, skipped }: Omit<Sums, 'failures'>): string {
  return `${passed} passed, ${failed} failed, ${skipped} skipped`
}
