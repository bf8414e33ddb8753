// `npm run bench -- sign-ins`: what a flood of sign-ins does to the messages of others. The same load with and without the
// flood, in turn, and the difference of the slowest hundredth of acknowledgements. And what the check of a session costs.
import { spawn } from 'node:child_process'
import { join } from 'node:path'
import { text } from 'node:stream/consumers'
import { setTimeout as sleep } from 'node:timers/promises'
import { parseArgs } from 'node:util'
import { runMeasured } from './driver/run-measured.ts'
import { describeMachine } from './lib/machine.ts'
import { integer, printMachine, printTable, writeReport } from './lib/report.ts'
import { sessionCheckMicros } from './lib/session-check.ts'
import { Workspace } from './lib/workspace.ts'
import { holdfast } from './systems/holdfast.ts'

const roomSizes = [3, 3]
const settleMs = 3_000

const options = parseArgs({
  options: { seconds: { type: 'string', default: '8' }, rounds: { type: 'string', default: '5' } },
}).values

interface Run {
  flood: boolean
  p50Ms: number
  p99Ms: number
  acknowledgedPerSecond: number
  /** Answers to the attacker, by the node's word for each. */
  answers: Record<string, number>
}

/** Guesses in a process of its own while `work` runs. */
async function whileGuessing<T>(
  port: number,
  work: () => Promise<T>,
): Promise<{ result: T; answers: Run['answers'] }> {
  const script = join(import.meta.dirname, 'driver/sign-in-flood.ts')
  const child = spawn(process.execPath, ['--disable-warning=ExperimentalWarning', script, String(port)], {
    stdio: ['ignore', 'pipe', 'inherit'],
  })
  const told = text(child.stdout)
  try {
    await sleep(settleMs)
    const result = await work()
    child.kill('SIGTERM')
    return { result, answers: JSON.parse(await told) as Run['answers'] }
  } finally {
    child.kill('SIGTERM')
  }
}

const runs: Run[] = []
using workspace = new Workspace()
const directory = workspace.directory('node')
const machine = describeMachine(directory)
printMachine(machine)
await using server = await holdfast.start(directory, roomSizes)
const { endpoint, rooms } = server
const measure = () =>
  runMeasured(
    {
      endpoint,
      rooms,
      window: 1,
      bodyBytes: 200,
      warmUpMs: 1_000,
      measureMs: Number(options.seconds) * 1_000,
    },
    server.pid,
  )
for (let round = 0; round < Number(options.rounds); round++) {
  const quiet = await measure()
  runs.push({ ...quiet, flood: false, answers: {} })
  const { result, answers } = await whileGuessing(endpoint.port, measure)
  runs.push({ ...result, flood: true, answers })
}

const median = (values: number[]): number =>
  values.toSorted((a, b) => a - b)[Math.floor(values.length / 2)] ?? 0
const rows = [false, true].map((flood) => {
  const of = runs.filter((run) => run.flood === flood)
  return {
    load: flood ? 'with a flood of sign-ins' : 'quiet',
    p50Ms: median(of.map((run) => run.p50Ms)),
    p99Ms: median(of.map((run) => run.p99Ms)),
    perSecond: median(of.map((run) => run.acknowledgedPerSecond)),
    judged: median(of.map((run) => run.answers['wrong-credentials'] ?? 0)),
  }
})
printTable('Acknowledgements of messages, medians of the rounds', rows, [
  { title: 'load', value: (row) => row.load },
  { title: 'p50 ms', value: (row) => row.p50Ms.toFixed(1) },
  { title: 'p99 ms', value: (row) => row.p99Ms.toFixed(1) },
  { title: 'messages/s', value: (row) => integer(row.perSecond) },
  { title: 'guesses judged', value: (row) => integer(row.judged) },
])
const checkMicros = await sessionCheckMicros()
console.log(`\nCheck of a session: ${checkMicros.toFixed(1)} µs`)
writeReport('sign-ins', { machine, runs, checkMicros })
