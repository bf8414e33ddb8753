// `npm run bench -- paging`: the time until the last connected pager has a roll call, against the ntfy server and a node without
// timelines, and the number of frames that the acknowledgements of one alarm cause.
import { parseArgs } from 'node:util'
import { BenchError } from './lib/bench-error.ts'
import { printGoals } from './lib/goals.ts'
import { describeMachine } from './lib/machine.ts'
import { integer, printMachine, printTable, times, writeReport } from './lib/report.ts'
import { Workspace } from './lib/workspace.ts'
import { measureAcknowledgements } from './paging/acknowledgements.ts'
import { type DeliveryRun, measureDelivery } from './paging/delivery.ts'
import { ntfyVersion } from './paging/ntfy-server.ts'

/** The smaller run has a quarter of the recipients, so quadratic growth would show as 4 times the frames per recipient. */
const sizeRatio = 4
const maxGrowth = 1.1
const maxTimelineCost = 1.05

const options = parseArgs({
  options: { pagers: { type: 'string', default: '2000' }, alarms: { type: 'string', default: '31' } },
}).values
const [pagers, alarms] = [Number(options.pagers), Number(options.alarms)]
if (!Number.isInteger(pagers) || pagers < sizeRatio || !Number.isInteger(alarms) || alarms < 1)
  throw new BenchError(`--pagers must be an integer of at least ${sizeRatio}, and --alarms of at least 1`)

using workspace = new Workspace()
const machine = describeMachine(workspace.root)
printMachine(machine)

const delivery = await measureDelivery(pagers, alarms)
printTable('One roll call, until the last pager has it', delivery, [
  { title: 'system', value: (run) => run.system },
  { title: 'pagers', value: (run) => integer(run.pagers) },
  { title: 'first ms', value: (run) => run.firstMs.toFixed(1) },
  { title: 'p50 ms', value: (run) => run.p50Ms.toFixed(1) },
  { title: 'max ms', value: (run) => run.maxMs.toFixed(1) },
  { title: 'CPU ms', value: (run) => run.cpuMs.toFixed(1) },
])

const small = await measureAcknowledgements(Math.round(pagers / sizeRatio))
const large = await measureAcknowledgements(pagers)
const perRecipient = (run: typeof small) => run.frames / run.recipients
printTable(
  'Every recipient acknowledges one alarm',
  [small, large],
  [
    { title: 'recipients', value: (run) => integer(run.recipients) },
    { title: 'frames', value: (run) => integer(run.frames) },
    { title: 'to the sender', value: (run) => integer(run.senderFrames) },
    { title: 'per recipient', value: (run) => perRecipient(run).toFixed(2) },
  ],
)

const [recording, plain, ntfy] = delivery as [DeliveryRun, DeliveryRun, DeliveryRun]
const latency = recording.p50Ms / ntfy.p50Ms
const timelineCost = recording.p50Ms / plain.p50Ms
const growth = perRecipient(large) / perRecipient(small)
printGoals([
  {
    goal: `time to the last of ${integer(pagers)} pagers (p50) ≤ ntfy's`,
    value: times(latency),
    reached: latency <= 1,
  },
  {
    goal: `the same time with timelines ≤ ${maxTimelineCost} times that without`,
    value: `${times(timelineCost)} (CPU time: ${times(recording.cpuMs / plain.cpuMs)})`,
    reached: timelineCost <= maxTimelineCost,
  },
  {
    goal: `frames per recipient at ${integer(large.recipients)} ≤ ${maxGrowth} times those at ${integer(small.recipients)}`,
    value: times(growth),
    reached: growth <= maxGrowth,
  },
])
writeReport('paging', { machine, ntfy: ntfyVersion(), delivery, acknowledgements: [small, large] })
