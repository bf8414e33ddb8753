// `npm run bench -- abuse`: what others notice when one member, or one machine that has not signed in, does at full speed
// what costs the node most; beside the same on a node without budgets, by default of the costliest of a member and of a stranger.
import { execFileSync } from 'node:child_process'
import { cpSync } from 'node:fs'
import { dirname, join } from 'node:path'
import { fileURLToPath } from 'node:url'
import { parseArgs } from 'node:util'
import { type AttackName, type AttackPlan, attacks } from './abuse/attack-plan.ts'
import { Attacker } from './abuse/attacker.ts'
import { type Served, Site, type SiteKind, siteKinds } from './abuse/sites.ts'
import { IdleDriver } from './driver/idle-driver.ts'
import type { LoadPlan, LoadResult, Room } from './driver/plan.ts'
import { runDriver } from './driver/run-driver.ts'
import { BenchError } from './lib/bench-error.ts'
import { whenIdle } from './lib/child.ts'
import {
  command,
  type HoldfastData,
  initHoldfast,
  newPassword,
  nodeFlags,
  startHoldfast,
} from './lib/holdfast.ts'
import { describeMachine } from './lib/machine.ts'
import { enterOwnNetwork, loopback } from './lib/network.ts'
import { PeakMemory } from './lib/process-tree.ts'
import { integer, megabytes, printMachine, printTable, times, writeReport } from './lib/report.ts'
import { TrpcClient } from './lib/trpc.ts'
import { Workspace } from './lib/workspace.ts'
import { populate } from './systems/holdfast.ts'

const roomSizes = Array<number>(20).fill(5)
/** Others whom the attacker writes to: they have machines of their own, so they are no part of what is measured. */
const audience = { people: 10, connections: 100 }
/** Others talk calmly: 200 messages a second in all. */
const load = { window: 1, everyMs: 100, bodyBytes: 200, warmUpMs: 1_000 }
const goals = { p99: 2, memoryBytes: 200e6 }

const root = dirname(import.meta.dirname)
/** Without budgets the sources run, because those of a bundle cannot be changed from outside; otherwise as bin/holdfast. */
const flags = [
  ...nodeFlags(),
  // See vitest.config.ts.
  '--wasm-wrapper-tiering-budget=1000000000',
]
const withoutBudgets = `--import=${fileURLToPath(new URL('./abuse/without-budgets.ts', import.meta.url))}`
const main = join(root, 'apps/node/src/main.ts')

interface Prepared {
  data: HoldfastData
  rooms: Room[]
  /** Whom the attacker writes to. */
  audience: Room
  token: string
  channel: string
}

/** How others are served while nobody attacks: measured in each round once with budgets, and once without. */
interface Calm {
  load: LoadResult
  peakBytes: number
}

/** What others notice while somebody attacks. */
interface Attacked {
  /** Null: they were not served to the end. */
  load: LoadResult | null
  failure: string | null
  /** How often the attack got through with what it does. */
  done: number
}

interface Run {
  attack: AttackName
  budgets: boolean
  calm: LoadResult
  /** While the same attack went against another node on this machine. */
  otherAttacked: LoadResult | null
  attacked: LoadResult | null
  failure: string | null
  calmPeakBytes: number
  attackedPeakBytes: number
  done: number
}

const options = parseArgs({
  options: {
    at: { type: 'string', default: 'node' },
    seconds: { type: 'string', default: '5' },
    rounds: { type: 'string', default: '3' },
    attacks: { type: 'string', default: Object.keys(attacks).join() },
    'without-budgets': { type: 'string', default: 'messages,bodies' },
  },
}).values
const at = options.at as SiteKind
if (!siteKinds.includes(at)) throw new BenchError(`--at is one of ${siteKinds.join(', ')}`)
const measureMs = Number(options.seconds) * 1_000
const named = (list: string) =>
  list.split(',').flatMap((name) => {
    if (name === '') return []
    if (!(name in attacks))
      throw new BenchError(`no attack is called ${name}: ${Object.keys(attacks).join()}`)
    return [name as AttackName]
  })
const names = named(options.attacks)
const compared = named(options['without-budgets'])
// Loopback has no budget.
const host = enterOwnNetwork()

/** People, their channels and an ordinary member who will attack; made once, copied for each run. */
async function prepare(directory: string): Promise<Prepared> {
  const data = initHoldfast(directory)
  await using node = await startHoldfast(data)
  const rooms = await populate(node, [...roomSizes, audience.people])
  const hall = rooms.pop()!
  const password = newPassword()
  await node.admin.mutate('people.add', { name: 'mallory', password, role: 'member' })
  const { id: channel } = await node.admin.mutate<{ id: string }>('channels.create', {
    name: 'attacked',
    kind: 'group',
    members: ['mallory', ...hall.members.map(({ name }) => name)],
  })
  using client = new TrpcClient(node.port)
  return { data, rooms, audience: hall, channel, token: await client.login('mallory', password) }
}

let served = 0
const calmBy = new Map<boolean, Calm>()
const otherBy = new Map<AttackName, LoadResult | null>()

/** A copy of the prepared node. */
function copyOf(
  prepared: Prepared,
  name: string,
  { budgets, within = [] }: { budgets: boolean; within?: readonly string[] },
): Site {
  served += 1
  const directory = workspace.directory(`${served}-${name}`)
  cpSync(prepared.data.directory, directory, { recursive: true })
  const node = budgets ? [command] : [process.execPath, ...flags, withoutBudgets, main]
  const [program = command, ...args] = [...within, ...node]
  return new Site({ ...prepared.data, directory }, [program, ...args])
}

async function serve(site: Site, kind: SiteKind): Promise<Served> {
  const node = await site[kind]()
  // The copy has the node's ballast. Written back during a measurement, it would hold up the flush of messages.
  execFileSync('sync')
  return node
}

async function measureAttacked(plan: LoadPlan, attackPlan: AttackPlan): Promise<Attacked> {
  const attacker = new Attacker()
  await attacker.loaded
  let failure: string | null = null
  const load = await runDriver(plan, {
    measuring: () => attacker.begin(attackPlan),
    measured: () => void attacker[Symbol.asyncDispose](),
  }).catch((error: Error) => {
    failure = error.message
    return null
  })
  await attacker[Symbol.asyncDispose]()
  return { load, failure, done: attacker.done }
}

/**
 * Attackers, their audience and the node share this machine's cores. How much of what others notice is the machine's doing shows when the
 * same attack goes against another node, which like the attackers has the lowest priority.
 */
async function measureOther(plan: LoadPlan, attack: AttackName): Promise<LoadResult | null> {
  await using site = copyOf(other, `${attack}-other`, { budgets: true, within: whenIdle })
  const { port } = await serve(site, 'node')
  return (await measureAttacked(plan, planOf(attack, other, port))).load
}

function planOf(attack: AttackName, { token, channel }: Prepared, port: number): AttackPlan {
  return { attack, host, port, token: attacks[attack].by === 'stranger' ? '' : token, channel }
}

async function measure(prepared: Prepared, attack: AttackName, budgets: boolean): Promise<Run> {
  await using site = copyOf(prepared, `${attack}-${budgets}`, { budgets })
  const { server, port } = await serve(site, at)
  const endpoint = { protocol: 'holdfast', port } as const
  await using listeners = new IdleDriver(whenIdle)
  await listeners.open({
    endpoint,
    members: prepared.audience.members,
    roomAddress: prepared.audience.address,
    connections: audience.connections,
    sourceAddresses: [loopback],
    concurrency: 8,
  })
  // The first call of a node loads tRPC's part of Node, no matter who makes it.
  using visitor = new TrpcClient(port)
  await visitor.query('setup.state')
  const plan = { endpoint, rooms: prepared.rooms, measureMs, ...load }
  const calm = calmBy.get(budgets) ?? (await measureCalm(plan, server.pid))
  calmBy.set(budgets, calm)
  const otherAttacked = otherBy.get(attack) ?? (await measureOther(plan, attack))
  otherBy.set(attack, otherAttacked)
  using memory = new PeakMemory(server.pid)
  const { load: attacked, ...rest } = await measureAttacked(plan, planOf(attack, prepared, port))
  return {
    attack,
    budgets,
    calm: calm.load,
    otherAttacked,
    attacked,
    ...rest,
    calmPeakBytes: calm.peakBytes,
    attackedPeakBytes: memory.bytes,
  }
}

async function measureCalm(plan: LoadPlan, pid: number): Promise<Calm> {
  using memory = new PeakMemory(pid)
  const result = await runDriver(plan)
  return { load: result, peakBytes: memory.bytes }
}

/** How many times as long others wait as in another measurement. */
const slower = ({ attacked }: Run, than: LoadResult | null) =>
  attacked === null || than === null ? Number.POSITIVE_INFINITY : attacked.p99Ms / than.p99Ms
const grown = ({ calmPeakBytes, attackedPeakBytes }: Run) => Math.max(0, attackedPeakBytes - calmPeakBytes)
const missed = (than: (run: Run) => LoadResult | null) => {
  const names = runs
    .filter((run) => run.budgets && !(slower(run, than(run)) <= goals.p99 && grown(run) <= goals.memoryBytes))
    .map(({ attack }) => attack)
  return names.length === 0 ? 'met' : `missed by ${names.join(', ')}`
}

using workspace = new Workspace()
const machine = describeMachine(workspace.root)
printMachine(machine)
process.stderr.write('making people and channels … ')
const prepared = await prepare(workspace.directory('prepared'))
const other = await prepare(workspace.directory('other'))
process.stderr.write('done\n')
const all: Run[] = []
for (let round = 1; round <= Number(options.rounds); round++) {
  calmBy.clear()
  otherBy.clear()
  for (const attack of names)
    for (const budgets of round === 1 && compared.includes(attack) ? [true, false] : [true]) {
      process.stderr.write(`round ${round}: measuring ${attack} ${budgets ? 'with' : 'without'} budgets … `)
      all.push(await measure(prepared, attack, budgets))
      process.stderr.write('done\n')
    }
}
/** The rounds of one attack, the mildest first. One stall of the machine decides the p99 of a round. */
const roundsOf = ({ attack, budgets }: Pick<Run, 'attack' | 'budgets'>) =>
  all
    .filter((run) => run.attack === attack && run.budgets === budgets)
    .toSorted((a, b) => slower(a, a.calm) - slower(b, b.calm))
const runs = names.flatMap((attack) =>
  [true, false].flatMap((budgets) => {
    const rounds = roundsOf({ attack, budgets })
    return rounds[Math.floor(rounds.length / 2)] ?? []
  }),
)
const ms = (value: number | undefined) => (value === undefined ? 'not served' : value.toFixed(1))
printTable(`What ${roomSizes.length * 5} others at the same node notice of one attacker (--at ${at})`, runs, [
  { title: 'attack', value: (run) => run.attack },
  { title: 'by', value: (run) => attacks[run.attack].by },
  { title: 'budgets', value: (run) => (run.budgets ? 'yes' : 'no') },
  { title: 'p99 is', value: (run) => (run.attacked === null ? '–' : times(slower(run, run.calm))) },
  {
    title: 'all rounds',
    value: (run) =>
      roundsOf(run)
        .map((each) => slower(each, each.calm).toFixed(1))
        .join(' '),
  },
  {
    title: 'by the node',
    value: (run) => (run.attacked === null ? '–' : times(slower(run, run.otherAttacked))),
  },
  { title: 'p99 ms calm', value: (run) => ms(run.calm.p99Ms) },
  { title: 'other node attacked', value: (run) => ms(run.otherAttacked?.p99Ms) },
  { title: 'attacked', value: (run) => ms(run.attacked?.p99Ms) },
  { title: 'slowest', value: (run) => ms(run.attacked?.slowestMs) },
  { title: 'memory + MB', value: (run) => megabytes(grown(run)) },
  { title: 'peak MB', value: (run) => megabytes(run.attackedPeakBytes) },
  { title: 'got through /s', value: (run) => integer((run.done * 1_000) / measureMs) },
])
console.log('')
for (const name of names) console.log(`${name}: a ${attacks[name].by} who ${attacks[name].does}`)
for (const { attack, failure } of runs) if (failure !== null) console.log(`${attack}: ${failure}`)
console.log(
  `\nWith budgets, p99 at most ${goals.p99}× and memory at most +${megabytes(goals.memoryBytes)} MB: ${missed((run) => run.calm)}; compared with the same attack on another node: ${missed((run) => run.otherAttacked)}`,
)
writeReport(at === 'node' ? 'abuse' : `abuse-${at}`, {
  machine,
  roomSizes,
  load,
  measureMs,
  goals,
  runs,
  all,
})
