// `npm run bench -- edge`: what the line to an edge node carries for a message, what it costs to come back to it without news, how
// long it takes until everything that was written there meanwhile is at home, what an edge node with much history holds in memory, and how long
// urgent messages wait for a file on a narrow line.
import { execFile } from 'node:child_process'
import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { setTimeout as sleep } from 'node:timers/promises'
import { parseArgs, promisify } from 'node:util'
import { decodeEdgeCode, encodeEdgeCode } from '../apps/node/src/cluster/join/join-code.ts'
import { CutLine } from '../apps/node/test/cut-line.ts'
import { urgentBesideFile } from '../apps/node/test/lab/narrow-site.ts'
import type { Connection } from './driver/connection.ts'
import { connectHoldfast } from './driver/holdfast-connection.ts'
import { runMeasured } from './driver/run-measured.ts'
import { fillChannel } from './fanout/fill-channel.ts'
import { fill } from './growth/fill.ts'
import { printGoals } from './lib/goals.ts'
import { command, type HoldfastData, initHoldfast, serveHoldfast, startHoldfast } from './lib/holdfast.ts'
import { describeMachine } from './lib/machine.ts'
import { readProcessTree } from './lib/process-tree.ts'
import { integer, megabytes, printMachine, writeReport } from './lib/report.ts'
import { Workspace } from './lib/workspace.ts'
import { countRows } from './systems/archive.ts'
import { populate } from './systems/holdfast.ts'

const goals = {
  messageBytes: 60,
  resumeBytes: 1_000,
  replaySeconds: 30,
  p99Ms: 100,
  rssBytes: 180_000_000,
  urgentMs: 2_000,
}
const gathered = 10
const gatherings = 50
/** Longer than a node gathers marks, so that each gathering of messages has its own. */
const marksMs = 250
/** In flight to the edge node while its line is cut. */
const window = 500
const settleMs = 2_000
/** A process that uses less of a core has built its index. */
const idleShare = 0.05
const narrow = { kbits: 64, bytes: 500_000 }

const options = parseArgs({
  options: {
    messages: { type: 'string', default: '100000' },
    people: { type: 'string', default: '1000' },
    history: { type: 'string', default: '1000000' },
  },
}).values
const messages = Number(options.messages)
const people = Number(options.people)
const history = Number(options.history)

using workspace = new Workspace()
const machine = describeMachine(workspace.root)
printMachine(machine)
const data = initHoldfast(workspace.directory('home'))
fillChannel(data.directory, people)
const directory = join(workspace.directory('edge'), 'data')
const edgeData: HoldfastData = { directory, adminPassword: '' }

/** Both nodes, from the first start of the edge node on. */
async function measureLine() {
  await using core = await startHoldfast(data)
  const [there, here] = await populate(core, [2, 3])
  await using line = await CutLine.open(() => core.port)

  const invited = await core.admin.mutate<{ code: string }>('edges.invite', { name: 'edge' })
  const members = [{ address: '127.0.0.1', httpsPort: line.port }]
  const codeFile = join(workspace.root, 'code')
  writeFileSync(codeFile, encodeEdgeCode({ ...decodeEdgeCode(invited.code), members }), { mode: 0o600 })
  // The line is in this process, which must not stand still.
  await promisify(execFile)(command, [
    'edge',
    'join',
    '--code-file',
    codeFile,
    '--data',
    directory,
    '--node',
    'edge',
  ])
  const { server, port } = await serveHoldfast(edgeData, { logFile: `${directory}.log` })
  await using _edge = server

  const stored = () => countRows(join(data.directory, 'cluster.db'), 'SELECT count(*) FROM message')
  const waiting = () => countRows(join(directory, 'outbox.db'), 'SELECT count(*) FROM waiting')
  const until = async (isSo: () => boolean) => {
    while (!isSo()) await sleep(20)
  }
  let written = 0
  const write = (connection: Connection, count: number) =>
    connection.send(
      Array.from({ length: count }, () => {
        written += 1
        return { id: `edge-${String(written).padStart(8, '0')}`, body: `Gate ${written % 97} is open` }
      }),
    )
  const connect = (member: number, at: number, receipts: boolean) =>
    connectHoldfast({
      endpoint: { protocol: 'holdfast', port: at },
      member: there!.members[member]!,
      roomAddress: there!.address,
      events: { acknowledged: () => {}, delivered: () => {}, failed: () => {} },
      receipts,
    })
  const connection = await connect(0, port, false)

  /** Bytes on the line, TLS and both directions included. */
  async function bytesOf(work: () => Promise<void>): Promise<number> {
    await sleep(settleMs)
    const before = line.bytes
    await work()
    await sleep(settleMs)
    return line.bytes - before
  }

  async function bytesOfMessage(pauseMs: number): Promise<number> {
    const talked = await bytesOf(async () => {
      for (let n = 0; n < gatherings; n++) {
        write(connection, gathered)
        await until(() => stored() === written)
        await sleep(pauseMs)
      }
    })
    return talked / (gatherings * gathered)
  }

  const messageBytes = await bytesOfMessage(0)
  const reader = await connect(1, core.port, true)
  const markedBytes = await bytesOfMessage(marksMs)
  reader.close()
  const resumeBytes = await bytesOf(async () => {
    line.cut()
    line.repair()
  })

  line.cut()
  await sleep(settleMs)
  while (written < messages) {
    write(connection, Math.min(window, messages - written))
    await until(() => stored() + waiting() === written)
  }
  const load = {
    endpoint: { protocol: 'holdfast', port: core.port } as const,
    rooms: [here!],
    window: 1,
    bodyBytes: 200,
  }
  const concurrent = runMeasured({ ...load, warmUpMs: 1_000, measureMs: 10_000 }, core.pid)
  const full = waiting()
  line.repair()
  await until(() => waiting() < full)
  const startedAt = performance.now()
  await until(() => waiting() === 0)
  const replaySeconds = (performance.now() - startedAt) / 1_000
  const { p99Ms } = await concurrent
  connection.close()
  return { messageBytes, markedBytes, resumeBytes, replaySeconds, p99Ms }
}

/** An edge node that has much history, a moment after its start. Its line is cut. */
async function measureMemory(): Promise<number> {
  fill(directory, messages + history)
  const start = () => serveHoldfast(edgeData, { logFile: `${directory}.log` })
  const indexing = await start()
  for (let share = 1; share > idleShare;) {
    const before = readProcessTree(indexing.server.pid).cpuSeconds
    await sleep(settleMs)
    share = (readProcessTree(indexing.server.pid).cpuSeconds - before) / (settleMs / 1_000)
  }
  await indexing.server.stop()
  const { server } = await start()
  await using _edge = server
  await sleep(settleMs)
  return readProcessTree(server.pid).rssBytes
}

const { messageBytes, markedBytes, resumeBytes, replaySeconds, p99Ms } = await measureLine()
const edgeRssBytes = await measureMemory()
const { up, down } = await urgentBesideFile(narrow)
const urgentMs = Math.max(...up.tookMs, ...down.tookMs)

console.log(`\nLink traffic per short message with a reader's receipts: ${markedBytes.toFixed(0)} bytes`)
printGoals([
  {
    goal: `a short message, ${gathered} gathered, with its answer and TLS: ≤ ${goals.messageBytes} bytes on the line`,
    value: messageBytes.toFixed(0),
    reached: messageBytes <= goals.messageBytes,
  },
  {
    goal: `coming back without news, with the TLS handshake: ≤ ${integer(goals.resumeBytes)} bytes`,
    value: integer(resumeBytes),
    reached: resumeBytes <= goals.resumeBytes,
  },
  {
    goal: `${integer(messages)} messages that waited are at home in ≤ ${goals.replaySeconds} s`,
    value: `${replaySeconds.toFixed(1)} s`,
    reached: replaySeconds <= goals.replaySeconds,
  },
  {
    goal: `meanwhile a message at home is acknowledged within ${goals.p99Ms} ms (p99)`,
    value: `${p99Ms.toFixed(0)} ms`,
    reached: p99Ms <= goals.p99Ms,
  },
  {
    goal: `an edge node with ${integer(people)} people and ${integer(history)} messages holds ≤ ${megabytes(goals.rssBytes)} MB after its start`,
    value: `${megabytes(edgeRssBytes)} MB`,
    reached: edgeRssBytes <= goals.rssBytes,
  },
  {
    goal: `beside a file, at ${narrow.kbits} kbit/s, an urgent message is at home and acknowledged in ≤ ${goals.urgentMs} ms`,
    value: `${urgentMs.toFixed(0)} ms`,
    reached: urgentMs <= goals.urgentMs,
  },
])
writeReport('edge', {
  ...{
    machine,
    people,
    messages,
    history,
    messageBytes,
    markedBytes,
    resumeBytes,
    replaySeconds,
    p99Ms,
    edgeRssBytes,
  },
  narrow: { ...narrow, up, down },
})
