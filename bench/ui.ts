// `npm run bench -- ui`: the chat in Chromium with a slowed-down CPU, in a long channel.
import { parseArgs } from 'node:util'
import { chromium } from '@playwright/test'
import { fillChannel } from './fanout/fill-channel.ts'
import { BenchError } from './lib/bench-error.ts'
import { missingPackages } from './lib/debian.ts'
import { printGoals } from './lib/goals.ts'
import { initHoldfast, missingHoldfast, startHoldfast } from './lib/holdfast.ts'
import { describeMachine } from './lib/machine.ts'
import { integer, printMachine, printTable, writeReport } from './lib/report.ts'
import { Workspace } from './lib/workspace.ts'
import { type Figures, measureVisit } from './ui/measure.ts'

const people = 40
const options = parseArgs({
  options: {
    messages: { type: 'string', default: '100000' },
    slowdown: { type: 'string', default: '4' },
    rounds: { type: 'string', default: '3' },
  },
}).values

const missing = missingHoldfast() ?? missingPackages(['chromium-headless-shell'])
if (missing) throw new BenchError(missing)
using workspace = new Workspace()
const machine = describeMachine(workspace.root)
printMachine(machine)
const data = initHoldfast(workspace.root)
const { members, channelId } = fillChannel(data.directory, people, Number(options.messages))
await using node = await startHoldfast(data)
await using browser = await chromium.launch({
  executablePath: '/usr/bin/chromium-headless-shell',
  args: ['--disable-gpu', '--disable-background-networking'],
})

const url = `https://localhost:${node.port}/messages?id=${channelId}`
const runs: Figures[] = []
for (const { secret: token } of members.slice(0, Number(options.rounds)))
  runs.push(await measureVisit(browser, { url, token, slowdown: Number(options.slowdown) }))

printTable(`${integer(Number(options.messages))} messages, CPU ${options.slowdown} times slower`, runs, [
  { title: 'first load kB', value: (run) => integer(run.loadBytes / 1000) },
  { title: 'requests', value: (run) => integer(run.requests) },
  { title: 'largest paint ms', value: (run) => integer(run.largestPaintMs) },
  { title: 'slowest input ms', value: (run) => integer(run.inputMs) },
  { title: 'frame p50 ms', value: (run) => integer(run.frameP50Ms) },
  { title: 'frame p95 ms', value: (run) => integer(run.frameP95Ms) },
])

const median = (figure: keyof Figures): number =>
  runs.map((run) => run[figure]).toSorted((a, b) => a - b)[Math.floor(runs.length / 2)]!
const goal = (name: string, value: number, most: number, unit: string) => ({
  goal: `${name} ≤ ${integer(most)} ${unit}`,
  value: `${integer(value)} ${unit}`,
  reached: value <= most,
})
const goals = [
  goal('first load', median('loadBytes') / 1000, 350, 'kB'),
  goal('largest paint', median('largestPaintMs'), 1500, 'ms'),
  goal('input response', median('inputMs'), 200, 'ms'),
  goal('frame interval while scrolling (p95)', median('frameP95Ms'), 50, 'ms'),
]
printGoals(goals)
writeReport('ui', { machine, runs, goals })
