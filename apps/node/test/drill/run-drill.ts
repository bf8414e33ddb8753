/** `npm run test:drill`: runs the set-ups at the same time, and prints their tallies. See docs/internals/testing.md. */
import { randomInt } from 'node:crypto'
import { join } from 'node:path'
import { parseArgs } from 'node:util'
import { sumTallies } from '../guarantees/tally.ts'
import { repoRoot } from '../source-files.ts'
import { drill } from './drill.ts'
import { launchBrowser } from './screen.ts'
import { type SetupName, setups } from './setups.ts'

const requiredCount = 1000
const maxCount = 10_000
const maxSeed = 99_999_999
const printedFailures = 20
const usage = `npm run test:drill -- [--seed N] [--setup NAME]… [--count N] [--logs FOLDER]
--seed   1 to ${maxSeed}; default: random
--setup  ${Object.keys(setups).join(', ')}; default: all
--count  alarms per set-up, 1 to ${maxCount}; default: a third of ${requiredCount}
--logs   default: test-results/drill`

function integer(text: string, max: number): number {
  if (!/^[1-9]\d*$/.test(text) || Number(text) > max)
    throw new Error(`${text} is not a number from 1 to ${max}.`)
  return Number(text)
}

function readOptions() {
  const all = Object.keys(setups)
  try {
    const { values } = parseArgs({
      options: {
        seed: { type: 'string', default: String(randomInt(1, maxSeed)) },
        setup: { type: 'string', multiple: true, default: all },
        count: { type: 'string', default: String(Math.ceil(requiredCount / all.length)) },
        logs: { type: 'string', default: join(repoRoot, 'test-results/drill') },
      },
    })
    for (const name of values.setup) if (!all.includes(name)) throw new Error(`There is no set-up ${name}.`)
    return {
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

// Gives each node its own session (node-process.ts), so that the browser cannot starve its low-priority threads.
process.env.TEST_DRILL = '1'
// Exit handlers end the child processes.
for (const signal of ['SIGINT', 'SIGTERM']) process.once(signal, () => process.exit(1))

const { names, ...options } = readOptions()
console.log(`Seed ${options.seed}`)
const browser = await launchBrowser()
const results = await Promise.all(names.map((name) => drill(name, { ...options, browser })))
await browser.close()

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
const isComplete = total.tally.sent >= requiredCount
console.log(`Seed ${options.seed}, ${process.uptime().toFixed(0)} s. Ledgers and logs: ${options.logFolder}`)
console.log(
  !isClean
    ? 'Failed'
    : isComplete
      ? 'Passed'
      : `Incomplete: no failure, but a pass needs ${requiredCount} alarms`,
)
process.exit(isClean && isComplete ? 0 : 1)
