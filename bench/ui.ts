// `npm run bench -- ui`: the chat in Chromium with a slowed-down CPU, beside a bare page, the console's largest tables and the Alarms page.

import { join } from 'node:path'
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
import { measureAlarmList } from './ui/alarm-list.ts'
import { buildUiWithFloor } from './ui/floor.ts'
import { type Figures, type Load, measureLoad, measureVisit, quantile } from './ui/measure.ts'
import { measureTables } from './ui/tables.ts'

const people = 40
const others = ['cranes', 'gates', 'pilots', 'tides', 'tugs']
const options = parseArgs({
  options: {
    messages: { type: 'string', default: '100000' },
    slowdown: { type: 'string', default: '4' },
    people: { type: 'string', default: '10000' },
    faults: { type: 'string', default: '5000' },
    rounds: { type: 'string', default: '3' },
  },
}).values

const missing = missingHoldfast() ?? missingPackages(['chromium-headless-shell'])
if (missing) throw new BenchError(missing)
using workspace = new Workspace()
const machine = describeMachine(workspace.root)
printMachine(machine)
const data = initHoldfast(workspace.root)
const { members, channelId } = fillChannel(data.directory, people, Number(options.messages), others)
const uiFolder = join(workspace.root, 'ui')
buildUiWithFloor(uiFolder)
await using node = await startHoldfast(data, { env: { ...process.env, HOLDFAST_UI_DIR: uiFolder } })
await using browser = await chromium.launch({
  executablePath: '/usr/bin/chromium-headless-shell',
  // The last one stands for an installed CA, without which there is no service worker.
  args: ['--disable-gpu', '--disable-background-networking', '--ignore-certificate-errors'],
})

const urlOf = (page: string) => `https://localhost:${node.port}/${page}?id=${channelId}`
const rounds = Number(options.rounds)
const runs: (Figures & { floor: Load })[] = []
for (const { secret: token } of members.slice(0, rounds)) {
  const visit = { token, others, slowdown: Number(options.slowdown) }
  const floor = await measureLoad(browser, { ...visit, url: urlOf('floor') })
  runs.push({ ...(await measureVisit(browser, { ...visit, url: urlOf('messages') })), floor })
}

printTable(`${integer(Number(options.messages))} messages, CPU ${options.slowdown} times slower`, runs, [
  { title: 'floor kB', value: (run) => integer(run.floor.loadBytes / 1000) },
  { title: 'floor paint ms', value: (run) => integer(run.floor.largestPaintMs) },
  { title: 'first load kB', value: (run) => integer(run.loadBytes / 1000) },
  { title: 'requests', value: (run) => integer(run.requests) },
  { title: 'largest paint ms', value: (run) => integer(run.largestPaintMs) },
  { title: 'second visit ms', value: (run) => integer(run.secondPaintMs) },
  { title: 'switch ms', value: (run) => integer(run.switchMs) },
  { title: 'input ms', value: (run) => integer(run.inputMs) },
  { title: 'frame p50 ms', value: (run) => integer(run.frameP50Ms) },
  { title: 'frame p95 ms', value: (run) => integer(run.frameP95Ms) },
])

const tables = await measureTables(browser, { people: Number(options.people), rounds })
const faults = Number(options.faults)
const alarmList = await measureAlarmList(browser, { faults, rounds })
printTable(
  `Alarms page with ${integer(faults)} active faults`,
  [alarmList],
  [
    { title: 'open ms', value: (run) => integer(run.openMs) },
    { title: 'first visit ms', value: (run) => integer(run.loadMs) },
    { title: 'node CPU % with the chat', value: (run) => integer(run.chatCpuPercent) },
    { title: 'with the list', value: (run) => integer(run.listCpuPercent) },
  ],
)

const median = (figure: keyof Figures): number =>
  quantile(
    runs.map((run) => run[figure]),
    0.5,
  )
const ofFloor = quantile(
  runs.map((run) => run.largestPaintMs / run.floor.largestPaintMs),
  0.5,
)
const goal = (name: string, value: number, most: number, unit: string) => ({
  goal: `${name} ≤ ${integer(most)} ${unit}`,
  value: `${integer(value)} ${unit}`,
  reached: Math.round(value) <= most,
})
const goals = [
  goal('first load', median('loadBytes') / 1000, 250, 'kB'),
  goal('largest paint', median('largestPaintMs'), 1500, 'ms'),
  goal('largest paint against the floor', 100 * ofFloor, 150, '%'),
  goal('largest paint on a second visit', median('secondPaintMs'), 1000, 'ms'),
  goal('channel switch', median('switchMs'), 150, 'ms'),
  goal('input response', median('inputMs'), 200, 'ms'),
  goal('frame interval while scrolling (p95)', median('frameP95Ms'), 33, 'ms'),
  ...Object.entries(tables).map(([name, ms]) => goal(`${name} table`, ms, 1000, 'ms')),
  goal('Alarms page', alarmList.openMs, 1000, 'ms'),
]
printGoals(goals)
writeReport('ui', { machine, runs, tables, alarmList, goals })
