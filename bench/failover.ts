// `npm run bench -- failover`: the pause that each kind of client sees when its node fails. Needs root.
import { spawnSync } from 'node:child_process'
import { mkdirSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { parseArgs } from 'node:util'
import { type FailoverEvent, failoverEvents } from '../apps/node/test/lab/failover-cluster.ts'
import { inOwnNetwork } from '../apps/node/test/lab/lab.ts'
import { type ClientName, clientNames, judge, type Round, seconds, spread } from './failover/goals.ts'
import { Rounds } from './failover/rounds.ts'
import { BenchError } from './lib/bench-error.ts'
import { missingPackages, packageVersion } from './lib/debian.ts'
import { printGoals } from './lib/goals.ts'
import { describeMachine } from './lib/machine.ts'
import { Progress } from './lib/progress.ts'
import { outDirectory, printMachine, printTable, writeReport } from './lib/report.ts'
import { Workspace } from './lib/workspace.ts'

const options = parseArgs({
  options: {
    rounds: { type: 'string', default: '3' },
    events: { type: 'string', default: failoverEvents.join() },
    clients: { type: 'string', default: clientNames.join() },
    timeout: { type: 'string', default: '120' },
  },
}).values

function names<T extends string>(option: 'events' | 'clients', known: readonly T[]): T[] {
  const given = [...new Set(options[option].split(','))] as T[]
  if (given.some((name) => !known.includes(name))) throw new BenchError(`--${option} takes ${known.join()}`)
  return given
}

function positive(option: 'rounds' | 'timeout'): number {
  if (!/^[1-9]\d*$/.test(options[option]))
    throw new BenchError(`--${option} must be an integer of at least 1`)
  return Number(options[option])
}

const events = names<FailoverEvent>('events', failoverEvents)
const clients = names<ClientName>('clients', clientNames)
const [roundsPerEvent, timeoutMs] = [positive('rounds'), positive('timeout') * 1000]
if (process.getuid?.() !== 0)
  throw new BenchError('failover needs root, for network namespaces and keepalived')
const missing = missingPackages([
  'keepalived',
  'iputils-arping',
  'iproute2',
  'nftables',
  'chromium-headless-shell',
])
if (missing) throw new BenchError(missing)

if (process.env.BENCH_OWN_NETWORK === undefined) {
  const [program = '', ...words] = [...inOwnNetwork, ...process.argv]
  const env = { ...process.env, BENCH_OWN_NETWORK: '1' }
  process.exit(spawnSync(program, words, { stdio: 'inherit', env }).status ?? 1)
}
// Exit handlers remove the lab.
for (const signal of ['SIGINT', 'SIGTERM']) process.once(signal, () => process.exit(1))

using workspace = new Workspace()
const machine = describeMachine(workspace.root)
printMachine(machine)

function saveLogs(logs: Record<string, string>): void {
  mkdirSync(outDirectory, { recursive: true })
  for (const [name, log] of Object.entries(logs))
    writeFileSync(join(outDirectory, `failover-${name}.log`), log)
}

const rounds: Round[] = []
{
  await using runner = await Rounds.start(clients, timeoutMs)
  using _logs = { [Symbol.dispose]: () => saveLogs(runner.logs) }
  const progress = new Progress()
  for (let round = 1; round <= roundsPerEvent; round++)
    for (const event of events) {
      progress.begin(`${event}, round ${round} of ${roundsPerEvent}`)
      rounds.push(await runner.measure(event, round % 2 === 1))
      progress.done()
    }
}

const column = (title: string, time: (round: Round) => number | null | undefined) => ({
  title,
  value: ([, own]: [string, Round[]]) => {
    const { median, max } = spread(own.map((round) => time(round) ?? null))
    return `${seconds(median)} / ${seconds(max)}`
  },
})
printTable(
  'Time from the event, median / maximum',
  [...Map.groupBy(rounds, ({ event }) => event)],
  [
    { title: 'event', value: ([event]) => event },
    {
      title: 'leader',
      value: ([, own]) => `${own.filter(({ wasLeader }) => wasLeader).length} of ${own.length}`,
    },
    column('address moved', (round) => round.movedMs),
    column('address writable', (round) => round.writableMs),
    column('alarm stored', (round) => round.storedMs),
    ...clients.map((name) => column(name, (round) => round.clients[name]?.firstMs)),
  ],
)
printGoals(judge(rounds))
writeReport('failover', { machine, keepalived: packageVersion('keepalived'), timeoutMs, rounds })
