// `npm test [-- NAME…]`: installs what is missing, runs every test, and ends with the slowest files and one line that sums
// them up. The virtual machine and the browser run beside the others.
import { readFileSync } from 'node:fs'
import { installPrograms } from './lib/debian.mjs'
import { installOlderNodes } from './lib/older-nodes.mjs'
import { prepare, root } from './lib/prepare.mjs'
import { StepError, seconds } from './lib/run.mjs'
import * as runners from './lib/runners.mjs'
import { changed, named, runnerNames } from './lib/selection.mjs'

const help = `npm test                 every test but packages, which takes some 25 minutes on two cores
npm test -- NAME…        those of a runner (${runnerNames.join(', ')}) or with this in their file's name
npm test -- --changed    those that can be affected by what differs from this branch's upstream, or else from main:
                         commits, and what is not committed yet. The first line says what runs, and why.`
const slowestCount = 10

const wanted = process.argv.slice(2)
if (wanted.some((word) => word.startsWith('-')) && wanted.join() !== '--changed') {
  console.log(help)
  process.exit(wanted.join() === '--help' ? 0 : 2)
}
const selection = select()
/** One line each in the closing table. */
const outcomes = []
await runAll()
report()

function select() {
  try {
    return wanted.length === 1 && wanted[0] === '--changed' ? changed() : named(wanted)
  } catch (error) {
    console.error(error instanceof StepError ? error.message : error)
    process.exit(2)
  }
}

async function runAll() {
  const { runners: selected, vitest, playwright, why } = selection
  if (why) console.log(why)
  const needs = (...names) => names.some((name) => selected.has(name))
  const ready = await outcome('prepare', async () => {
    // The admin's types come with its build, its tests run against it, and the node's tests serve it.
    await prepare({
      admin: needs('typecheck', 'e2e', 'integration', 'packages', 'vm'),
      etcd: needs('integration', 'vm'),
    })
    await installPrograms([...selected, ...(selected.has('vm') ? ['image'] : [])])
    if (needs('integration')) await installOlderNodes(root)
    return null
  })
  if (!ready) return
  // Clusters mostly wait for each other: beside them there is time for an emulated machine and a browser.
  const beside = []
  const start = (name, work) => {
    const sum = timed(work)
    // Told below, when its turn comes.
    sum.catch(() => {})
    beside.push({ name, sum })
  }
  if (selected.has('vm')) start('vm', runners.virtualMachine)
  const isBrowserBeside = selected.has('e2e') && selected.has('integration')
  if (isBrowserBeside) start('e2e', () => runners.playwright(playwright, { isBeside: true }))
  if (selected.has('lint')) await outcome('lint', runners.lint)
  if (selected.has('typecheck')) {
    await outcome('typecheck', runners.typecheck)
    await outcome('typecheck admin', runners.typecheckAdmin)
  }
  if (selected.has('drift')) await outcome('drift', runners.drift)
  for (const { projects, ...which } of vitest)
    await outcome(projects.join(' + '), () => runners.vitest(projects, which))
  if (selected.has('e2e') && !isBrowserBeside) await outcome('e2e', () => runners.playwright(playwright))
  for (const { name, sum } of beside) await outcome(name, () => sum)
}

/** The sum of what runs beside the others, with the time of its own instead of that of the wait for it. */
async function timed(work) {
  const startedAt = performance.now()
  const sum = await work()
  return { ...sum, tookMs: performance.now() - startedAt }
}

/** Runs one part and keeps its sum; what it throws is one failure. Returns whether the part could be run. */
async function outcome(name, work) {
  console.log(`\n== ${name}`)
  const startedAt = performance.now()
  try {
    const sum = await work()
    if (sum) outcomes.push({ name, tookMs: performance.now() - startedAt, ...sum })
    return true
  } catch (error) {
    console.error(error instanceof StepError ? error.message : error)
    outcomes.push({ name, passed: 0, failed: 1, skipped: 0, tookMs: performance.now() - startedAt })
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
  if (total.passed + total.failed + total.skipped === 0) {
    console.error(
      `no test matches ${wanted.join(' ')}: give a runner (${runnerNames.join(', ')}) or part of a file name`,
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
