// `npm run bench -- paging`: the time until the last connected pager has an alarm, against the ntfy server, and the number of frames
// that the acknowledgements of one alarm cause.
import { parseArgs } from 'node:util'
import { BenchError } from './lib/bench-error.ts'
import { printGoals } from './lib/goals.ts'
import { describeMachine } from './lib/machine.ts'
import { integer, printMachine, printTable, times, writeReport } from './lib/report.ts'
import { Workspace } from './lib/workspace.ts'
import { measureAcknowledgements } from './paging/acknowledgements.ts'
import { measureDelivery } from './paging/delivery.ts'
import { ntfyVersion } from './paging/ntfy-server.ts'

/** The smaller run has a quarter of the recipients, so quadratic growth would show as 4 times the frames per recipient. */
const sizeRatio = 4
const maxGrowth = 1.1

const options = parseArgs({
  options: { pagers: { type: 'string', default: '2000' }, alarms: { type: 'string', default: '11' } },
}).values
const [pagers, alarms] = [Number(options.pagers), Number(options.alarms)]
if (!Number.isInteger(pagers) || pagers < sizeRatio || !Number.isInteger(alarms) || alarms < 1)
  throw new BenchError(`--pagers must be an integer of at least ${sizeRatio}, and --alarms of at least 1`)

using workspace = new Workspace()
const machine = describeMachine(workspace.root)
printMachine(machine)

const delivery = await measureDelivery(pagers, alarms)
printTable('One alarm, until the last pager has it', delivery, [
  { title: 'system', value: (run) => run.system },
  { title: 'pagers', value: (run) => integer(run.pagers) },
  { title: 'first ms', value: (run) => run.firstMs.toFixed(1) },
  { title: 'p50 ms', value: (run) => run.p50Ms.toFixed(1) },
  { title: 'max ms', value: (run) => run.maxMs.toFixed(1) },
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

const latency = delivery[0]!.p50Ms / delivery[1]!.p50Ms
const growth = perRecipient(large) / perRecipient(small)
printGoals([
  {
    goal: `time to the last of ${integer(pagers)} pagers (p50) ≤ ntfy's`,
    value: times(latency),
    reached: latency <= 1,
  },
  {
    goal: `frames per recipient at ${integer(large.recipients)} ≤ ${maxGrowth} times those at ${integer(small.recipients)}`,
    value: times(growth),
    reached: growth <= maxGrowth,
  },
])
writeReport('paging', { machine, ntfy: ntfyVersion(), delivery, acknowledgements: [small, large] })
