// `npm run bench -- facility`: the busy hour of 2,000 people on 1 or 3 nodes, with a backup and an all-staff roll call.
import { statSync } from 'node:fs'
import { join } from 'node:path'
import { parseArgs } from 'node:util'
import { runBusyHour } from './facility/busy-hour.ts'
import { Ledger } from './facility/ledger.ts'
import { devicesPerPerson, fullSize, Random } from './facility/model.ts'
import { FacilityCluster } from './facility/nodes.ts'
import { populate } from './facility/populate.ts'
import { printResult, type Result } from './facility/print.ts'
import { sampleResources } from './facility/resources.ts'
import { Staff } from './facility/staff.ts'
import { sleepUntil, until } from './facility/until.ts'
import { verifyStored } from './facility/verify-stored.ts'
import { BenchError } from './lib/bench-error.ts'
import { initHoldfast } from './lib/holdfast.ts'
import { describeMachine } from './lib/machine.ts'
import { integer, printMachine, writeReport } from './lib/report.ts'
import { Workspace } from './lib/workspace.ts'

/** A delivery that is outstanding for so long is lost. */
const timeoutMs = 300_000

const { values } = parseArgs({
  options: {
    nodes: { type: 'string', default: '3' },
    scale: { type: 'string' },
    minutes: { type: 'string' },
    history: { type: 'string' },
    'warm-up': { type: 'string' },
    seed: { type: 'string' },
  },
})
function option(name: keyof typeof values, fallback: number, min: number, max: number): number {
  const value = Number(values[name] ?? fallback)
  if (!(value >= min && value <= max)) throw new BenchError(`--${name} must be between ${min} and ${max}`)
  return value
}
if (values.nodes !== '1' && values.nodes !== '3') throw new BenchError('--nodes must be 1 or 3')
const nodes = Number(values.nodes)
const scale = option('scale', 1, 0.02, 5)
const people = Math.round(fullSize.people * scale)
const history = Math.round(option('history', fullSize.history * scale, people, 100_000_000))
const minutes = option('minutes', 10, 0.5, 1440)
const warmUpSeconds = option('warm-up', 30, 0, 3600)
const seed = option('seed', 1, 0, 2 ** 31)
const step = (text: string) => console.error(`${integer(process.uptime()).padStart(5)} s  ${text}`)

using workspace = new Workspace()
const machine = describeMachine(workspace.root)
printMachine(machine)

step(`creating ${integer(people)} people and ${integer(history)} messages`)
const data = initHoldfast(workspace.root)
const random = new Random(seed)
const population = populate(data.directory, { people, history }, random.fork())
const sizeOf = (file: string) => statSync(join(data.directory, file)).size
const databaseBytes = sizeOf('cluster.db') - population.emptyBytes

step(nodes === 1 ? 'indexing the history' : 'indexing the history and forming the cluster')
await using cluster = new FacilityCluster(data, nodes)
await cluster.start()
const storedBytes = { database: databaseBytes / history, index: sizeOf('search.db') / history }

const browsers = people * devicesPerPerson
const pagers = population.people.filter(({ pager }) => pager).length
const ledger = new Ledger()
const result = await ledger.guard(measure())
printResult(result)

step('verifying the databases and the backup')
await verifyStored(cluster.nodes, ledger.messages)
await cluster.verifyBackup()
step(`verified ${integer(ledger.messages.size)} messages on all devices and nodes`)
writeReport('facility', {
  machine,
  nodes,
  people,
  browsers,
  pagers,
  history,
  minutes,
  warmUpSeconds,
  seed,
  ...result,
})

async function measure(): Promise<Result> {
  step(`connecting ${integer(browsers)} browsers and ${integer(pagers)} pagers`)
  using staff = new Staff(
    population.people,
    cluster.nodes.map(({ port }) => port),
    ledger,
    random.fork(),
  )
  const connectingAt = performance.now()
  ledger.track(staff.connect())
  await until(() => ledger.outstanding(), timeoutMs * Math.max(1, scale ** 2))
  const connectSeconds = (performance.now() - connectingAt) / 1000

  step(`warming up for ${warmUpSeconds} s`)
  ledger.measuredFrom = performance.now() + warmUpSeconds * 1000
  const endAt = ledger.measuredFrom + minutes * 60_000
  ledger.track(runBusyHour({ population, staff, ledger, random, endAt, backUp: () => cluster.backUp() }))
  await sleepUntil(ledger.measuredFrom)

  step(`measuring for ${minutes} min`)
  ledger.traffic.clear()
  const warmUpMessages = ledger.messages.size
  const samples = await sampleResources(
    cluster.nodes.map(({ pid }) => pid),
    endAt,
  )
  const messages = ledger.messages.size - warmUpMessages
  const traffic = [...ledger.traffic].map(([name, total]) => ({ name, ...total }))

  step('waiting for the last deliveries and answers')
  await until(() => ledger.outstanding(), timeoutMs)
  return { connectSeconds, messages, storedBytes, latencies: ledger.latencies(), traffic, samples }
}
