// `npm run bench -- webhooks`: what alarms by plain requests do to the messages of others. The same load with and without them, in turn.
import { spawn } from 'node:child_process'
import { join } from 'node:path'
import { text } from 'node:stream/consumers'
import { setTimeout as sleep } from 'node:timers/promises'
import { parseArgs } from 'node:util'
import { runMeasured } from './driver/run-measured.ts'
import { initHoldfast, startHoldfast } from './lib/holdfast.ts'
import { describeMachine } from './lib/machine.ts'
import { integer, printMachine, printTable, writeReport } from './lib/report.ts'
import { Workspace } from './lib/workspace.ts'
import { populate } from './systems/holdfast.ts'
import { alarmsWhileAway } from './webhooks/alarms-while-away.ts'

const roomSizes = [3, 3]
const settleMs = 2_000

const options = parseArgs({
  options: {
    seconds: { type: 'string', default: '8' },
    rounds: { type: 'string', default: '5' },
    rate: { type: 'string', default: '1000' },
  },
}).values

interface Run {
  posts: number
  p50Ms: number
  p99Ms: number
  acknowledgedPerSecond: number
}

/** Posts in a process of its own while `work` runs. @returns also how many posts a second were stored */
async function whilePosting<T>(url: string, work: () => Promise<T>): Promise<{ result: T; posts: number }> {
  const script = join(import.meta.dirname, 'driver/webhook-posts.ts')
  const child = spawn(
    process.execPath,
    ['--disable-warning=ExperimentalWarning', script, url, options.rate],
    {
      stdio: ['ignore', 'pipe', 'inherit'],
    },
  )
  const told = text(child.stdout)
  try {
    await sleep(settleMs)
    const result = await work()
    child.kill('SIGTERM')
    return { result, posts: Number(await told) }
  } finally {
    child.kill('SIGTERM')
  }
}

const runs: Run[] = []
using workspace = new Workspace()
const machine = describeMachine(workspace.directory('node'))
printMachine(machine)
const arrivals = await alarmsWhileAway(
  initHoldfast(workspace.directory('away')),
  workspace.directory('programs'),
)
await using node = await startHoldfast(initHoldfast(workspace.directory('facility')))
const rooms = await populate(node, roomSizes)
const { id } = await node.admin.mutate<{ id: string }>('channels.create', { name: 'alarms', kind: 'group' })
const { token } = await node.admin.mutate<{ token: string }>('tokens.create', {
  ...{ name: 'alarm-system', channels: [id], can: ['post'] },
})
const url = `https://127.0.0.1:${node.port}/hooks/${id}/${token}`
const measure = () =>
  runMeasured(
    {
      ...{ rooms, window: 1, bodyBytes: 200, warmUpMs: 1_000 },
      endpoint: { protocol: 'holdfast', port: node.port },
      measureMs: Number(options.seconds) * 1_000,
    },
    node.pid,
  )
for (let round = 0; round < Number(options.rounds); round++) {
  runs.push({ ...(await measure()), posts: 0 })
  const { result, posts } = await whilePosting(url, measure)
  runs.push({ ...result, posts })
}

const median = (values: number[]): number =>
  values.toSorted((a, b) => a - b)[Math.floor(values.length / 2)] ?? 0
const rows = [false, true].map((isPosting) => {
  const of = runs.filter(({ posts }) => posts > 0 === isPosting)
  return {
    load: isPosting ? 'with webhooks' : 'without',
    p50Ms: median(of.map((run) => run.p50Ms)),
    p99Ms: median(of.map((run) => run.p99Ms)),
    perSecond: median(of.map((run) => run.acknowledgedPerSecond)),
    posts: median(of.map(({ posts }) => posts)),
  }
})
printTable('Acknowledgements of messages, medians of the rounds', rows, [
  { title: 'load', value: (row) => row.load },
  { title: 'p50 ms', value: (row) => row.p50Ms.toFixed(1) },
  { title: 'p99 ms', value: (row) => row.p99Ms.toFixed(1) },
  { title: 'messages/s', value: (row) => integer(row.perSecond) },
  { title: 'posts/s', value: (row) => integer(row.posts) },
])
printTable('An alarm that is sent while the node is away, from its return until it is stored', arrivals, [
  { title: 'program', value: ({ program }) => program },
  { title: 'ms', value: ({ ms }) => integer(ms) },
])
writeReport('webhooks', { machine, runs, arrivals })
