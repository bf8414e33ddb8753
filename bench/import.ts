// `npm run bench -- import`: time and peak memory of imports of several sizes, and the latency of live messages meanwhile.
import { createReadStream, openAsBlob } from 'node:fs'
import { join } from 'node:path'
import { setTimeout as sleep } from 'node:timers/promises'
import { parseArgs } from 'node:util'
import { createImport } from '@holdfast/api/client/create-import'
import { type ImportView, isImportRunning } from '@holdfast/api/contract/imports'
import { writeLargeExport } from '../apps/node/test/import/export-builder.ts'
import { runMeasured } from './driver/run-measured.ts'
import { BenchError } from './lib/bench-error.ts'
import { printGoals } from './lib/goals.ts'
import { initHoldfast, startHoldfast } from './lib/holdfast.ts'
import { describeMachine } from './lib/machine.ts'
import { PeakMemory, readProcessTree } from './lib/process-tree.ts'
import { integer, megabytes, printMachine, printTable, writeReport } from './lib/report.ts'
import type { TrpcClient } from './lib/trpc.ts'
import { Workspace } from './lib/workspace.ts'
import { populate } from './systems/holdfast.ts'

const goals = { messages: 1_000_000, seconds: 300 }
const pollMs = 250
const liveEveryMs = 20
const liveWindowMs = 4000

const options = parseArgs({ options: { sizes: { type: 'string', default: '100000,1000000' } } }).values

/** @returns the seconds from the beginning of the upload until each step had ended */
async function importFile(admin: TrpcClient, path: string, messages: number) {
  const startedAt = performance.now()
  const seconds = () => (performance.now() - startedAt) / 1000
  const blob = await openAsBlob(path)
  const create = { mutate: (input: object) => admin.mutate<ImportView>('imports.create', input) }
  const { id } = await createImport({ imports: { create } }, new File([blob], 'export.jsonl'))
  await admin.upload(createReadStream(path), { purpose: 'imports', uploadId: id, size: blob.size })
  const uploaded = seconds()
  let read = uploaded
  let view = await admin.mutate<ImportView>('imports.start', { id })
  while (isImportRunning(view.state)) {
    if (view.state === 'reading') read = seconds()
    await sleep(pollMs)
    view = await admin.query<ImportView>('imports.status', { id })
  }
  if (view.state !== 'done' || view.counts?.messages.added !== messages)
    throw new BenchError(`the import is ${view.state}: ${view.error ?? JSON.stringify(view.counts)}`)
  return { fileBytes: blob.size, uploaded, read, total: seconds() }
}

async function measure(workspace: Workspace, messages: number) {
  const path = await writeLargeExport(join(workspace.directory(`export-${messages}`), 'export.jsonl'), {
    messages,
  })
  await using node = await startHoldfast(initHoldfast(workspace.directory(`node-${messages}`)))
  const rooms = await populate(node, [3])
  const live = () =>
    runMeasured(
      {
        ...{ rooms, window: 1, everyMs: liveEveryMs, bodyBytes: 200, warmUpMs: 200, measureMs: liveWindowMs },
        endpoint: { protocol: 'holdfast', port: node.port },
      },
      node.pid,
    )
  const quiet = await live()
  const idleBytes = readProcessTree(node.pid).rssBytes
  using peak = new PeakMemory(node.pid)
  let isImporting = true
  const watch = async () => {
    const windows = []
    while (isImporting) windows.push(await live())
    return windows
  }
  const importing = importFile(node.admin, path, messages).finally(() => {
    isImporting = false
  })
  const [times, windows] = await Promise.all([importing, watch()])
  const worst = (field: 'p50Ms' | 'p99Ms' | 'slowestMs') => Math.max(...windows.map((each) => each[field]))
  const busy = { p50Ms: worst('p50Ms'), p99Ms: worst('p99Ms'), slowestMs: worst('slowestMs') }
  return { messages, ...times, idleBytes, peakBytes: peak.bytes, quiet, busy, windows }
}

using workspace = new Workspace()
const machine = describeMachine(workspace.directory('node'))
printMachine(machine)
const runs = []
for (const size of options.sizes.split(',')) runs.push(await measure(workspace, Number(size)))

printTable('Import', runs, [
  { title: 'messages', value: (run) => integer(run.messages) },
  { title: 'file MB', value: (run) => megabytes(run.fileBytes) },
  { title: 'upload s', value: (run) => run.uploaded.toFixed(1) },
  { title: 'read s', value: (run) => (run.read - run.uploaded).toFixed(1) },
  { title: 'store s', value: (run) => (run.total - run.read).toFixed(1) },
  { title: 'total s', value: (run) => run.total.toFixed(1) },
  { title: 'idle MB', value: (run) => megabytes(run.idleBytes) },
  { title: 'peak MB', value: (run) => megabytes(run.peakBytes) },
])
printTable(`Live messages before the import, and in its worst window of ${liveWindowMs / 1000} s`, runs, [
  { title: 'messages', value: (run) => integer(run.messages) },
  { title: 'p50 ms before', value: (run) => run.quiet.p50Ms.toFixed(1) },
  { title: 'p99 ms before', value: (run) => run.quiet.p99Ms.toFixed(1) },
  { title: 'p50 ms', value: (run) => run.busy.p50Ms.toFixed(1) },
  { title: 'p99 ms', value: (run) => run.busy.p99Ms.toFixed(1) },
  { title: 'slowest ms', value: (run) => run.busy.slowestMs.toFixed(1) },
])
printGoals(
  runs
    .filter(({ messages }) => messages === goals.messages)
    .map(({ total }) => ({
      goal: `${integer(goals.messages)} messages in ≤ ${goals.seconds} s`,
      value: `${total.toFixed(0)} s`,
      reached: total <= goals.seconds,
    })),
)
writeReport('import', { machine, runs })
