// `npm run bench -- idle-alarms`: CPU time of an idle node with open alarms, silences and heartbeats, beside an empty node.
import { once } from 'node:events'
import { setTimeout as sleep } from 'node:timers/promises'
import { parseArgs } from 'node:util'
import WebSocket from 'ws'
import { type Load, populate, verify } from './idle-alarms/populate.ts'
import { printGoals } from './lib/goals.ts'
import {
  adminName,
  type HoldfastData,
  initHoldfast,
  type RunningHoldfast,
  startHoldfast,
} from './lib/holdfast.ts'
import { describeMachine } from './lib/machine.ts'
import { loopback } from './lib/network.ts'
import { readProcessTree } from './lib/process-tree.ts'
import { integer, megabytes, printMachine, printTable, times, writeReport } from './lib/report.ts'
import { Workspace } from './lib/workspace.ts'

const goal = { alarms: 5000, silences: 50, heartbeats: 2000, ratio: 2 }

const options = parseArgs({
  options: {
    alarms: { type: 'string', default: String(goal.alarms) },
    silences: { type: 'string', default: String(goal.silences) },
    heartbeats: { type: 'string', default: String(goal.heartbeats) },
    settle: { type: 'string', default: '70' },
    seconds: { type: 'string', default: '60' },
    rounds: { type: 'string', default: '3' },
  },
}).values
const load: Load = {
  alarms: Number(options.alarms),
  silences: Number(options.silences),
  heartbeats: Number(options.heartbeats),
}
const seconds = Number(options.seconds)

async function connectOwner(
  { admin, port }: RunningHoldfast,
  { adminPassword }: HoldfastData,
): Promise<Disposable> {
  const token = await admin.login(adminName, adminPassword)
  const socket = new WebSocket(`wss://${loopback}:${port}/client/v1`, { rejectUnauthorized: false })
  await once(socket, 'message')
  socket.send(JSON.stringify({ t: 'auth', token }))
  return { [Symbol.dispose]: () => socket.terminate() }
}

using workspace = new Workspace()
const machine = describeMachine(workspace.root)
printMachine(machine)
const [emptyData, loadedData] = [
  initHoldfast(workspace.directory('empty')),
  initHoldfast(workspace.directory('loaded')),
]
populate(loadedData.directory, load)
await using empty = await startHoldfast(emptyData)
using _atEmpty = await connectOwner(empty, emptyData)
await using loaded = await startHoldfast(loadedData)
// The owner holds the duty role, and must be reachable within 30 s for its alarms to stay with the role.
using _atLoaded = await connectOwner(loaded, loadedData)
const nodes = [empty, loaded]
await sleep(Number(options.settle) * 1000)

const rows: { round: number; emptyPercent: number; loadedPercent: number; ratio: number }[] = []
for (let round = 1; round <= Number(options.rounds); round++) {
  const before = nodes.map(({ pid }) => readProcessTree(pid).cpuSeconds)
  await sleep(seconds * 1000)
  const [emptyPercent = 0, loadedPercent = 0] = nodes.map(
    ({ pid }, n) => ((readProcessTree(pid).cpuSeconds - before[n]!) / seconds) * 100,
  )
  rows.push({ round, emptyPercent, loadedPercent, ratio: loadedPercent / emptyPercent })
}
const [emptyRssBytes = 0, loadedRssBytes = 0] = nodes.map(({ pid }) => readProcessTree(pid).rssBytes)
await verify(loaded.admin, load)

const described = `${integer(load.alarms)} open alarms, ${integer(load.silences)} silences and ${integer(load.heartbeats)} heartbeats`
printTable(`Idle for ${seconds} s with ${described}`, rows, [
  { title: 'round', value: ({ round }) => String(round) },
  { title: 'empty, % of a core', value: ({ emptyPercent }) => emptyPercent.toFixed(2) },
  { title: 'loaded', value: ({ loadedPercent }) => loadedPercent.toFixed(2) },
  { title: 'ratio', value: ({ ratio }) => times(ratio) },
])
console.log(`\nMemory (RSS): ${megabytes(emptyRssBytes)} MB empty, ${megabytes(loadedRssBytes)} MB loaded`)
// Some work runs only every 3 minutes, which a median would omit.
const meanOf = (key: 'emptyPercent' | 'loadedPercent') =>
  rows.reduce((sum, row) => sum + row[key], 0) / rows.length
const ratio = meanOf('loadedPercent') / meanOf('emptyPercent')
const isGoalLoad = (['alarms', 'silences', 'heartbeats'] as const).every((key) => load[key] === goal[key])
printGoals([
  {
    goal: `the loaded node uses ≤ ${goal.ratio} times the CPU time of the empty one`,
    value: times(ratio),
    reached: isGoalLoad ? ratio <= goal.ratio : null,
  },
])
writeReport('idle-alarms', { machine, load, seconds, rows, emptyRssBytes, loadedRssBytes })
