// `npm run bench -- fanout`: the time until the last member of a large channel has a message, and the CPU time per delivery. It compares
// one node, a node behind 2 gateways, a bare TLS WebSocket broadcast (the floor) and ejabberd's rooms.
import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { setTimeout as sleep } from 'node:timers/promises'
import { fileURLToPath } from 'node:url'
import { parseArgs } from 'node:util'
import { freePort } from '../apps/node/test/free-ports.ts'
import { connectors } from './driver/connectors.ts'
import { percentile } from './driver/meter.ts'
import type { Endpoint, Member } from './driver/plan.ts'
import { Crowd, everybodyHeard } from './fanout/crowd-driver.ts'
import { fillChannel } from './fanout/fill-channel.ts'
import { micros, numbered } from './fanout/numbered.ts'
import { BenchError } from './lib/bench-error.ts'
import { ServerProcess } from './lib/child.ts'
import { type Goal, printGoals } from './lib/goals.ts'
import { initHoldfast, serveHoldfast, startHoldfast } from './lib/holdfast.ts'
import { describeMachine } from './lib/machine.ts'
import { accepts, makeCertificate } from './lib/network.ts'
import { readProcessTree } from './lib/process-tree.ts'
import { integer, printMachine, printTable, times, writeReport } from './lib/report.ts'
import { Workspace } from './lib/workspace.ts'
import { ejabberd } from './systems/ejabberd.ts'

/** Multiples of the floor's figures. */
const goals = { p50Ms: 1.2, microsPerDelivery: 1.3 }
const floorScript = fileURLToPath(new URL('./floor/broadcast.ts', import.meta.url))
const drivers = 2
/** Each minute-long run would say no more. */
const calm = { perSecond: 1, seconds: 20 }
const busy = { perSecond: 20, seconds: 15 }
const settleMs = 3_000

const options = parseArgs({
  options: {
    members: { type: 'string', default: '10000' },
    'busy-members': { type: 'string', default: '1000' },
    systems: { type: 'string', default: 'holdfast,floor,gateways,ejabberd' },
  },
}).values
const wanted = options.systems.split(',')

interface Running {
  name: string
  endpoints: Endpoint[]
  members: Member[]
  roomAddress: string
  /** Its processes. */
  pids: number[]
}

interface Run {
  system: string
  members: number
  perSecond: number
  p50Ms: number
  p99Ms: number
  microsPerDelivery: number
}

/** Everybody listens; one of them talks. */
async function measure(server: Running, { perSecond, seconds }: typeof calm): Promise<Run> {
  const { name, endpoints, members, roomAddress, pids } = server
  process.stderr.write(`${name}: ${integer(members.length)} members, ${perSecond} a second … `)
  await using stack = new AsyncDisposableStack()
  const crowds = Array.from({ length: drivers }, () => stack.use(new Crowd()))
  await Promise.all(
    crowds.map((crowd, driver) =>
      crowd.open({ endpoints, roomAddress, members: members.filter((_, i) => i % drivers === driver) }),
    ),
  )
  const talker = await connectors[endpoints[0]!.protocol]({
    endpoint: endpoints[0]!,
    member: members[0]!,
    roomAddress,
    events: { acknowledged: () => {}, delivered: () => {}, failed: () => {} },
  })
  await sleep(settleMs)
  const cpuSeconds = () => pids.reduce((sum, pid) => sum + readProcessTree(pid).cpuSeconds, 0)
  const [before, startedAt] = [cpuSeconds(), performance.now()]
  const sentAt: number[] = []
  for (let n = 0; n < perSecond * seconds; n++) {
    await sleep(Math.max(0, startedAt + (n * 1_000) / perSecond - performance.now()))
    sentAt.push(micros())
    talker.send([{ id: `fan-${process.pid}-${pids[0]}-${n}`, body: numbered(n) }])
  }
  const heard = await everybodyHeard(crowds, sentAt.length, members.length)
  const used = cpuSeconds() - before
  talker.close()
  const lastMs = Float64Array.from(heard, (at, n) => (at - sentAt[n]!) / 1_000).sort()
  process.stderr.write('done\n')
  return {
    system: name,
    members: members.length,
    perSecond,
    p50Ms: percentile(lastMs, 50),
    p99Ms: percentile(lastMs, 99),
    microsPerDelivery: (used * 1e6) / (sentAt.length * members.length),
  }
}

async function measureHoldfast(gateways: number, members: number, rate: typeof calm): Promise<Run> {
  using place = new Workspace()
  const data = initHoldfast(place.root)
  const filled = fillChannel(data.directory, members)
  await using core = await startHoldfast(data)
  await using stack = new AsyncDisposableStack()
  const pids = [core.pid]
  const ports: number[] = []
  if (gateways > 0) {
    const { code } = await core.admin.mutate<{ code: string }>('grants.create', {
      call: { action: 'edges.invite', input: { name: 'gateway', isNumbered: true } },
      uses: gateways,
    })
    const codeFile = join(place.root, 'gateway-code')
    writeFileSync(codeFile, code, { mode: 0o600 })
    for (let n = 1; n <= gateways; n++) {
      const directory = place.directory(`gateway-${n}`)
      const { server, port } = await serveHoldfast(
        { directory, adminPassword: '' },
        { logFile: `${directory}.log`, env: { ...process.env, HOLDFAST_GATEWAY_CODE_FILE: codeFile } },
      )
      stack.use(server)
      pids.push(server.pid)
      ports.push(port)
    }
  }
  const endpoints = (gateways > 0 ? ports : [core.port]).map((port) => ({
    protocol: 'holdfast' as const,
    port,
  }))
  const name = gateways === 0 ? 'holdfast' : `${gateways} gateways`
  return await measure({ name, endpoints, pids, ...filled }, rate)
}

async function measureFloor(members: number, rate: typeof calm): Promise<Run> {
  using place = new Workspace()
  const { keyFile, certificateFile } = makeCertificate(place.root)
  const port = await freePort()
  await using server = new ServerProcess({
    command: process.execPath,
    args: [floorScript, String(port), keyFile, certificateFile],
    logFile: join(place.root, 'server.log'),
  })
  await server.waitUntil(() => accepts(port))
  return await measure(
    {
      name: 'floor',
      endpoints: [{ protocol: 'holdfast', port }],
      members: Array.from({ length: members }, (_, i) => ({ name: `listener-${i}`, secret: '' })),
      roomAddress: 'everybody',
      pids: [server.pid],
    },
    rate,
  )
}

async function measureEjabberd(members: number, rate: typeof calm): Promise<Run> {
  const missing = ejabberd.missing()
  if (missing !== undefined) throw new BenchError(missing)
  using place = new Workspace()
  await using server = await ejabberd.start(place.root, [members])
  const [room] = server.rooms
  return await measure(
    {
      name: 'ejabberd',
      endpoints: [server.endpoint],
      members: room!.members,
      roomAddress: room!.address,
      pids: [server.pid],
    },
    rate,
  )
}

using workspace = new Workspace()
const machine = describeMachine(workspace.root)
printMachine(machine)
const [many, few] = [Number(options.members), Number(options['busy-members'])]
const runs: Run[] = []
if (wanted.includes('holdfast')) runs.push(await measureHoldfast(0, many, calm))
if (wanted.includes('floor')) runs.push(await measureFloor(many, calm))
if (wanted.includes('gateways')) runs.push(await measureHoldfast(2, many, calm))
// A room of ejabberd tells everybody of everybody who comes: this is the size that it manages in some minutes.
if (wanted.includes('ejabberd')) runs.push(await measureEjabberd(few, calm))
if (wanted.includes('holdfast')) runs.push(await measureHoldfast(0, few, busy))
if (wanted.includes('floor')) runs.push(await measureFloor(few, busy))
if (wanted.includes('gateways')) runs.push(await measureHoldfast(2, few, busy))
if (wanted.includes('ejabberd')) runs.push(await measureEjabberd(few, busy))

type Figure = keyof typeof goals

/** A figure as a multiple of another system's at the same message rate, if that system was measured. */
function ratio(run: Run, figure: Figure, peer: string): number | undefined {
  const other = runs.find(({ system, perSecond }) => system === peer && perSecond === run.perSecond)
  return other && run[figure] / other[figure]
}

const shown = (value: number | undefined): string => (value === undefined ? '' : times(value))

function goal(run: Run, figure: Figure, subject: string): Goal {
  const value = ratio(run, figure, 'floor')
  return {
    goal: `${run.system}, ${integer(run.members)} members: ${subject} ≤ ${goals[figure]} times the floor's`,
    value: shown(value),
    reached: value === undefined ? null : value <= goals[figure],
  }
}

printTable('One channel, until the last member has a message', runs, [
  { title: 'system', value: (run) => run.system },
  { title: 'members', value: (run) => integer(run.members) },
  { title: 'a second', value: (run) => String(run.perSecond) },
  { title: 'p50 ms', value: (run) => run.p50Ms.toFixed(0) },
  { title: 'p99 ms', value: (run) => run.p99Ms.toFixed(0) },
  { title: 'CPU µs a delivery', value: (run) => run.microsPerDelivery.toFixed(1) },
  { title: 'p50 of floor', value: (run) => shown(ratio(run, 'p50Ms', 'floor')) },
  { title: 'CPU of floor', value: (run) => shown(ratio(run, 'microsPerDelivery', 'floor')) },
  { title: 'CPU of ejabberd', value: (run) => shown(ratio(run, 'microsPerDelivery', 'ejabberd')) },
])
printGoals(
  runs
    .filter(({ system, perSecond }) => system === 'holdfast' && perSecond === calm.perSecond)
    .flatMap((run) => [
      goal(run, 'p50Ms', 'time to the last member (p50)'),
      goal(run, 'microsPerDelivery', 'CPU time per delivery'),
    ]),
)
writeReport('fanout', { machine, runs })
