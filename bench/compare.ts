// `npm run bench -- compare FOLDER SUITE`: runs a suite in another checkout and in this one by turns, and compares
// their figures pair by pair, beside how far the other checkout's own runs lie apart.
import { spawnSync } from 'node:child_process'
import { existsSync, readFileSync } from 'node:fs'
import { join, resolve } from 'node:path'
import { parseArgs } from 'node:util'
import { BenchError } from './lib/bench-error.ts'
import { describeMachine } from './lib/machine.ts'
import { integer, printMachine, printTable, times, writeReport } from './lib/report.ts'

type Figures = Record<string, number>
// biome-ignore lint/suspicious/noExplicitAny: reports of another checkout, whose figures are checked to be numbers
type Report = any

const middle = (values: number[]): number => quantile(values, 0.5)
/** Runs of messages and of a cluster tell the same, one for each load. */
const loads = ({ runs }: Report, name: (run: Report) => string): Figures =>
  Object.assign(
    {},
    ...runs.map((run: Report) => ({
      [`${name(run)}: acked/s`]: run.acknowledgedPerSecond,
      [`${name(run)}: p50 ms`]: run.p50Ms,
      [`${name(run)}: p99 ms`]: run.p99Ms,
      [`${name(run)}: CPU s per 10,000`]: (run.serverCpuSeconds / run.acknowledgedPerSecond) * 10_000,
    })),
  )
/** What is compared of each suite's report. */
const figuresOf: Record<string, { options: string[]; read: (report: Report) => Figures }> = {
  messages: {
    options: ['--systems', 'holdfast'],
    read: (report) => loads(report, ({ window }) => `window ${window}`),
  },
  cluster: {
    options: ['--systems', 'holdfast'],
    read: (report) => loads(report, ({ load }) => `${load.writers}x${load.window}`),
  },
  idle: {
    options: ['--systems', 'holdfast'],
    read: ({ runs: [run] }) => ({
      'KB each': run.bytesPerConnection / 1000,
      'storm s': run.storm.elapsedMs / 1000,
      'ack p50 ms calm': run.calmLoad.p50Ms,
      'ack p50 ms storm': run.stormLoad.p50Ms,
    }),
  },
  fanout: {
    options: ['--systems', 'holdfast'],
    read: ({ runs }) =>
      Object.assign(
        {},
        ...runs.map((run: Report) => {
          const load = `${run.system}, ${integer(run.members)} members, ${run.perSecond}/s`
          return {
            [`${load}: p50 ms`]: run.p50Ms,
            [`${load}: p99 ms`]: run.p99Ms,
            [`${load}: CPU µs per delivery`]: run.microsPerDelivery,
          }
        }),
      ),
  },
  import: {
    options: [],
    read: ({ runs }) =>
      Object.assign(
        {},
        ...runs.map((run: Report) => {
          const size = integer(run.messages)
          return {
            [`${size}: total s`]: run.total,
            [`${size}: peak MB`]: run.peakBytes / 1e6,
            [`${size}: live p50 ms`]: run.busy.p50Ms,
            [`${size}: live p99 ms`]: run.busy.p99Ms,
          }
        }),
      ),
  },
  growth: {
    options: [],
    read: ({ steps }) =>
      Object.assign(
        {},
        ...steps.map((step: Report) => {
          const size = step.messages.toLocaleString('en-US')
          return {
            [`${size}: append/s`]: step.append.acknowledgedPerSecond,
            [`${size}: page p50 ms`]: step.page.p50Ms,
            [`${size}: rare search p50 ms`]: step.rareSearch.p50Ms,
            [`${size}: common search p50 ms`]: step.commonSearch.p50Ms,
            [`${size}: indexing s`]: step.indexSeconds,
            [`${size}: index MB`]: step.searchBytes / 1e6,
          }
        }),
      ),
  },
  start: {
    options: ['--runs', '1'],
    read: ({ subjects: [{ starts }] }) => ({
      'ready ms': middle(starts.map((start: Report) => start.readyMs)),
      'idle RSS MB': middle(starts.map((start: Report) => start.idleRssBytes)) / 1e6,
      'idle CPU %': middle(starts.map((start: Report) => start.idleCpuShare)) * 100,
    }),
  },
}

function quantile(values: number[], share: number): number {
  const sorted = values.toSorted((a, b) => a - b)
  const at = (sorted.length - 1) * share
  const [low, high] = [sorted[Math.floor(at)] as number, sorted[Math.ceil(at)] as number]
  return low + (high - low) * (at - Math.floor(at))
}

const { values, positionals } = parseArgs({
  allowPositionals: true,
  options: { pairs: { type: 'string', default: '10' } },
})
const [folder = '', suite = '', ...suiteOptions] = positionals
const known = figuresOf[suite]
if (!known)
  throw new BenchError(
    `usage: npm run bench -- compare FOLDER SUITE [--pairs 10] [-- options of the suite]; suites: ${Object.keys(figuresOf).join(', ')}`,
  )
const { options, read } = known
const other = resolve(folder)
if (!existsSync(join(other, 'bench', `${suite}.ts`))) throw new BenchError(`${other} has no suite ${suite}`)
const pairs = Number(values.pairs)

function measure(checkout: string): Figures {
  const args = ['run', '-s', 'bench', '--', suite, ...options, ...suiteOptions]
  const { status, stderr } = spawnSync('npm', args, { cwd: checkout, encoding: 'utf8' })
  if (status !== 0)
    throw new BenchError(`${suite} failed in ${checkout}: ${stderr.trim().split('\n').at(-1)}`)
  const report: Report = JSON.parse(readFileSync(join(checkout, 'bench/out', `${suite}.json`), 'utf8'))
  return read(report)
}

const machine = describeMachine(other)
printMachine(machine)
const runs: { other: Figures; here: Figures }[] = []
for (let pair = 1; pair <= pairs; pair++) {
  process.stderr.write(`pair ${pair} of ${pairs} … `)
  try {
    // Who is first changes, so that neither always finds the other's disk still busy.
    const here = pair % 2 === 0 ? measure(process.cwd()) : null
    const before = measure(other)
    runs.push({ other: before, here: here ?? measure(process.cwd()) })
    process.stderr.write('done\n')
  } catch (error) {
    // The other pairs took minutes, and count without this one.
    if (!(error instanceof BenchError) || (pair === pairs && runs.length === 0)) throw error
    process.stderr.write(`left out: ${error.message}\n`)
  }
}

const rows = Object.keys(runs[0]?.other ?? {}).map((figure) => {
  const of = (side: 'other' | 'here') => runs.map((run) => run[side][figure] as number)
  const ratios = runs.map((run) => (run.here[figure] as number) / (run.other[figure] as number))
  const againstItself = of('other')
    .slice(1)
    .map((value, index) => value / (of('other')[index] as number))
  const spread = [quantile(againstItself, 0.1), quantile(againstItself, 0.9)] as const
  return { figure, other: middle(of('other')), here: middle(of('here')), ratio: middle(ratios), spread }
})
printTable(`${suite}: median of ${runs.length} pairs`, rows, [
  { title: 'figure', value: (row) => row.figure },
  { title: 'here / there', value: (row) => times(row.ratio) },
  { title: 'there / there', value: ({ spread }) => spread.map((value) => value.toFixed(2)).join(' to ') },
  { title: 'there', value: (row) => row.other.toFixed(1) },
  { title: 'here', value: (row) => row.here.toFixed(1) },
])
writeReport(`compare-${suite}`, { machine, other, pairs, rows, runs })
