// `npm run bench -- files`: a large file and many small ones beside nginx, what uploads do to messages, and what a line that is cut
// again and again costs.
import { randomBytes } from 'node:crypto'
import { appendFileSync } from 'node:fs'
import { join } from 'node:path'
import { setTimeout as sleep } from 'node:timers/promises'
import { parseArgs } from 'node:util'
import { type MeasuredLoad, runMeasured } from './driver/run-measured.ts'
import type { CpuParts } from './files/cpu-parts.ts'
import { measureCutLine } from './files/cut-line.ts'
import type { FileServer } from './files/file-server.ts'
import { judge } from './files/goals.ts'
import { type Kind, kinds, measureTransfers, type Run } from './files/measure.ts'
import { missingNginx, nginxSetup, nginxVersion, startNginx } from './files/nginx.ts'
import { keepSending, type LargeFile } from './files/transfers.ts'
import { BenchError } from './lib/bench-error.ts'
import { printGoals } from './lib/goals.ts'
import { describeMachine } from './lib/machine.ts'
import { PeakMemory } from './lib/process-tree.ts'
import { Progress } from './lib/progress.ts'
import { integer, megabytes, percent, printMachine, printTable, times, writeReport } from './lib/report.ts'
import { Workspace } from './lib/workspace.ts'
import { holdfast } from './systems/holdfast.ts'

const mebibyte = 1024 ** 2
const roomSizes = [3, 3]
const uploadsBesideMessages = 4
const settleMs = 2_000

const options = parseArgs({
  options: {
    megabytes: { type: 'string', default: '1024' },
    'small-files': { type: 'string', default: '10000' },
    rounds: { type: 'string', default: '3' },
    seconds: { type: 'string', default: '8' },
    'line-megabytes': { type: 'string', default: '100' },
  },
}).values
const smallFiles = Number(options['small-files'])
const rounds = Number(options.rounds)
const titles: Record<Kind, string> = {
  'large up': `upload of ${options.megabytes} MiB`,
  'large down': `download of ${options.megabytes} MiB`,
  'small up': `upload of ${integer(smallFiles)} × 16 KiB`,
  'small down': `download of ${integer(smallFiles)} × 16 KiB`,
}

interface MessagesRun extends MeasuredLoad {
  uploading: boolean
  peakRssBytes: number
}

function makeLargeFile(mebibytes: number): LargeFile {
  const path = join(workspace.root, 'large.bin')
  for (let written = 0; written < mebibytes; written++) appendFileSync(path, randomBytes(mebibyte))
  return { path, bytes: mebibytes * mebibyte }
}

async function measureMessages(uploading: boolean): Promise<MessagesRun> {
  progress.begin(`messages ${uploading ? `beside ${uploadsBesideMessages} uploads` : 'alone'}`)
  const ended = new AbortController()
  using memory = new PeakMemory(node.pid)
  const uploads = Array.from({ length: uploading ? uploadsBesideMessages : 0 }, () =>
    keepSending(servers[0].endpoint, large, ended.signal),
  )
  const measured = async () => {
    await sleep(settleMs)
    const { endpoint, rooms, pid } = node
    const measureMs = Number(options.seconds) * 1_000
    const plan = { endpoint, rooms, window: 1, bodyBytes: 200, warmUpMs: 1_000, measureMs }
    return runMeasured(plan, pid).finally(() => ended.abort())
  }
  const [load] = await Promise.all([measured(), ...uploads])
  progress.done()
  return { ...load, uploading, peakRssBytes: memory.bytes }
}

/** Of several rounds, the one in the middle. */
function medianOf<T>(all: readonly T[], value: (each: T) => number): T {
  return all.toSorted((a, b) => value(a) - value(b))[Math.floor(all.length / 2)]!
}

const rate = ({ bytes, seconds }: Run): number => bytes / seconds
const runsOf = (server: FileServer, kind: Kind): Run[] =>
  runs.filter((run) => run.server === server.name && run.kind === kind)
const medianRun = (server: FileServer, kind: Kind): Run => medianOf(runsOf(server, kind), rate)
/** Holdfast flushes every upload, so its peer does too. */
const peerOf = (kind: Kind): FileServer => (kind.endsWith('up') ? nginx.flushed : nginx)
const ratioOf = (kind: Kind): number =>
  rate(medianRun(servers[0], kind)) / rate(medianRun(peerOf(kind), kind))

function printTransfers(kind: Kind): void {
  const perGb = (part: keyof CpuParts) => (run: Run) =>
    part === 'all' || run.server === holdfast.name ? (run.cpu[part] / (run.bytes / 1e9)).toFixed(2) : '–'
  const rows = [...servers, nginx.flushed]
    .filter((server) => runsOf(server, kind).length > 0)
    .map((server) => medianRun(server, kind))
  printTable(`The ${titles[kind]}; CPU in seconds for each GB`, rows, [
    { title: 'server', value: (run) => run.server },
    { title: 'nginx = 1', value: (run) => times(rate(run) / rate(rows[1]!)) },
    { title: 'MB/s', value: (run) => megabytes(rate(run)) },
    ...(kind.startsWith('small')
      ? [{ title: 'files/s', value: (run: Run) => integer(smallFiles / run.seconds) }]
      : []),
    { title: 'CPU', value: perGb('all') },
    { title: 'main thread', value: perGb('main') },
    { title: 'store thread', value: perGb('store') },
    { title: 'disk threads', value: perGb('disk') },
    { title: 'client and others', value: (run) => percent(run.othersCpuShare) },
    { title: 'peak RSS MB', value: (run) => megabytes(run.peakRssBytes) },
  ])
}

const missing = holdfast.missing() ?? missingNginx()
if (missing) throw new BenchError(missing)
const progress = new Progress()
using workspace = new Workspace()
const machine = describeMachine(workspace.root)
printMachine(machine)
const large = makeLargeFile(Number(options.megabytes))
await using node = await holdfast.start(workspace.directory('holdfast'), roomSizes)
await using nginx = await startNginx(workspace.directory('nginx'))
const headers = { authorization: `Bearer ${node.rooms[0]!.members[0]!.secret}`, 'tus-resumable': '1.0.0' }
const servers: [FileServer, FileServer] = [
  { name: holdfast.name, pid: node.pid, endpoint: { protocol: 'tus', port: node.endpoint.port, headers } },
  nginx,
]

const runs: Run[] = []
const messages: MessagesRun[] = []
for (let round = 1; round <= rounds; round++) {
  for (const server of [...servers, nginx.flushed])
    runs.push(...(await measureTransfers(server, { large, smallFiles, round }, progress)))
  for (const uploading of [false, true]) messages.push(await measureMessages(uploading))
}
const lineBytes = Number(options['line-megabytes']) * 1e6
progress.begin('an upload over a line that is cut')
const line = lineBytes > 0 ? await measureCutLine(lineBytes) : null
progress.done()

for (const kind of kinds) printTransfers(kind)
const [quiet, uploading] = [false, true].map((each) =>
  medianOf(
    messages.filter((run) => run.uploading === each),
    (run) => run.p99Ms,
  ),
) as [MessagesRun, MessagesRun]
printTable(
  'Acknowledgements of messages',
  [quiet, uploading],
  [
    { title: 'load', value: (run) => (run.uploading ? `beside ${uploadsBesideMessages} uploads` : 'alone') },
    { title: 'p50 ms', value: (run) => run.p50Ms.toFixed(1) },
    { title: 'p99 ms', value: (run) => run.p99Ms.toFixed(1) },
    { title: 'messages/s', value: (run) => integer(run.acknowledgedPerSecond) },
    { title: 'others CPU', value: (run) => percent(run.othersCpuShare) },
    { title: 'peak RSS MB', value: (run) => megabytes(run.peakRssBytes) },
  ],
)
if (line !== null)
  printTable(
    'An upload over 100 Mbit/s that is cut every 2 s',
    [line],
    [
      { title: 'MB', value: ({ bytes }) => megabytes(bytes) },
      { title: 'bytes', value: ({ bytes, receivedBytes }) => times(receivedBytes / bytes) },
      { title: 'cuts', value: ({ cuts }) => integer(cuts) },
      { title: 's', value: ({ seconds }) => seconds.toFixed(1) },
    ],
  )
const ofNode = runs.filter((run) => run.server === holdfast.name)
const goals = judge({
  ratios: kinds.map((kind) => ({ what: titles[kind], peer: peerOf(kind).name, ratio: ratioOf(kind) })),
  rssBytes: Math.max(...[...ofNode, ...messages].map((run) => run.peakRssBytes)),
  p99Ms: { quiet: quiet.p99Ms, uploading: uploading.p99Ms },
  timesBytes: line === null ? null : line.receivedBytes / line.bytes,
})
printGoals(goals)
console.log(`\nholdfast ${holdfast.version()}: ${holdfast.setup}, files encrypted and flushed`)
console.log(`nginx ${nginxVersion()}: ${nginxSetup}; flushed: its client waits until the disk has each file`)
writeReport('files', { machine, runs, messages, line, goals })
