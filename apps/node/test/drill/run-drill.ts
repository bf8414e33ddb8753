/** `npm run test:drill`: runs 1 set-up per core at a time, and prints their tallies. See docs/internals/testing.md. */
import { spawn } from 'node:child_process'
import { randomInt } from 'node:crypto'
import { once } from 'node:events'
import { availableParallelism } from 'node:os'
import { join } from 'node:path'
import { parseArgs } from 'node:util'
import { sumTallies } from '../guarantees/tally.ts'
import { type FailoverEvent, failoverEvents } from '../lab/failover-cluster.ts'
import { inOwnNetwork } from '../lab/lab.ts'
import { takeSlot } from '../queue/slot.ts'
import { repoRoot } from '../source-files.ts'
import { type DrillOptions, type DrillResult, drill } from './drill.ts'
import { launchBrowser } from './screen.ts'
import { type SetupName, setups } from './setups.ts'

const requiredCount = 1000
/** The defaults of `--short`, which CI runs. */
const short = { seed: '1', setup: ['edge'], count: '60' }
/** Enough for a pass without the set-up that needs root, and for the long outages. */
const defaultCount = Math.ceil(requiredCount / 3)
const maxCount = 10_000
const maxSeed = 99_999_999
const printedFailures = 20
const usage = `npm run test:drill -- [--short] [--seed N] [--setup NAME]… [--count N] [--event NAME]… [--logs FOLDER]
--short  ${short.count} alarms in the set-up ${short.setup} with seed 1, unless other flags are given; any count passes
--seed   1 to ${maxSeed}; default: random
--setup  ${Object.keys(setups).join(', ')}; default: all. failover needs root.
--count  alarms per set-up, 1 to ${maxCount}; default: ${defaultCount}
--event  in the set-up failover: ${failoverEvents.join(', ')}; default: all
--logs   default: test-results/drill`

const isShort = process.argv.includes('--short')

function integer(text: string, max: number): number {
  if (!/^[1-9]\d*$/.test(text) || Number(text) > max)
    throw new Error(`${text} is not a number from 1 to ${max}.`)
  return Number(text)
}

function readOptions() {
  const all = Object.keys(setups)
  try {
    const defaults = isShort
      ? short
      : { seed: String(randomInt(1, maxSeed)), setup: all, count: String(defaultCount) }
    const { values } = parseArgs({
      options: {
        short: { type: 'boolean' },
        seed: { type: 'string', default: defaults.seed },
        setup: { type: 'string', multiple: true, default: defaults.setup },
        count: { type: 'string', default: defaults.count },
        event: { type: 'string', multiple: true, default: [...failoverEvents] },
        logs: { type: 'string', default: join(repoRoot, 'test-results/drill') },
      },
    })
    for (const name of values.setup) if (!all.includes(name)) throw new Error(`There is no set-up ${name}.`)
    for (const name of values.event)
      if (!failoverEvents.includes(name as FailoverEvent)) throw new Error(`There is no event ${name}.`)
    if (values.setup.includes('failover') && process.getuid?.() !== 0)
      throw new Error(
        'The set-up failover needs root, for network namespaces and keepalived. Run the drill as root, or select the others with --setup single --setup cluster --setup edge.',
      )
    return {
      events: [...new Set(values.event)] as FailoverEvent[],
      names: [...new Set(values.setup)] as SetupName[],
      seed: integer(values.seed, maxSeed),
      count: integer(values.count, maxCount),
      logFolder: values.logs,
    }
  } catch (error) {
    console.error(`${(error as Error).message}\n\n${usage}`)
    process.exit(2)
  }
}

/** The lab's clients need a network namespace of their own, and thus a process. */
async function drillInLab(options: DrillOptions): Promise<DrillResult> {
  const [program = '', ...words] = [...inOwnNetwork, process.execPath, ...process.execArgv]
  const child = spawn(
    program,
    [...words, join(import.meta.dirname, 'run-in-lab.ts'), JSON.stringify(options)],
    {
      stdio: ['ignore', 'inherit', 'inherit', 'ipc'],
    },
  )
  let result: DrillResult | undefined
  child.once('message', (message: DrillResult) => {
    result = message
  })
  const [code, signal] = await once(child, 'close')
  const failures = [`its process ended with ${code ?? signal} and no result`]
  return result ?? { name: 'failover', tally: sumTallies([]), failures }
}

// Gives each node its own session (node-process.ts), so that the browser cannot starve its low-priority threads.
process.env.TEST_DRILL = '1'
// Exit handlers end the child processes.
for (const signal of ['SIGINT', 'SIGTERM']) process.once(signal, () => process.exit(1))

const { names, ...options } = readOptions()
const freeSlot = await takeSlot(import.meta.filename)
console.log(`Seed ${options.seed}`)
const browser = await launchBrowser()
const results: DrillResult[] = []
// A set-up needs about 1 core. With less, the pages and pagers miss the checker's time limits.
const waiting = names.toSorted((a, b) => Number(b === 'failover') - Number(a === 'failover')).values()
await Promise.all(
  Array.from({ length: availableParallelism() }, async () => {
    for (const name of waiting)
      results.push(await (name === 'failover' ? drillInLab(options) : drill(name, browser, options)))
  }),
)
await browser.close()
await freeSlot()

for (const { name, failures } of results)
  for (const failure of failures.slice(0, printedFailures))
    console.log(`FAILED ${name}: ${failure.slice(0, 240)}`)
const total = {
  name: 'total',
  tally: sumTallies(results.map(({ tally }) => tally)),
  failures: results.flatMap(({ failures }) => failures),
}
const printRow = (name: string, cells: unknown[]) =>
  console.log(name.padEnd(8) + cells.map((cell) => String(cell).padStart(10)).join(''))
printRow('set-up', [...Object.keys(total.tally), 'failures'])
for (const { name, tally, failures } of [...results, total])
  printRow(name, [...Object.values(tally), failures.length])

const isClean = total.failures.length === 0
const isComplete = isShort || total.tally.sent >= requiredCount
console.log(`Seed ${options.seed}, ${process.uptime().toFixed(0)} s. Ledgers and logs: ${options.logFolder}`)
console.log(
  !isClean
    ? 'Failed'
    : isComplete
      ? 'Passed'
      : `Incomplete: no failure, but a pass needs ${requiredCount} alarms`,
)
process.exit(isClean && isComplete ? 0 : 1)
