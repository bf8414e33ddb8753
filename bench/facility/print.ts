import { printGoals } from '../lib/goals.ts'
import { integer, megabytes, percent, printTable } from '../lib/report.ts'
import type { Latency } from './ledger.ts'
import type { Sample, Usage } from './resources.ts'

const goals = { messageP99Ms: 100, rollCallMs: 1000, answerP99Ms: 500, nodeBytes: 400e6 }
const memoryRows = 12

export interface Result {
  connectSeconds: number
  /** Sent while the resources were sampled. */
  messages: number
  /** Per message of the history, on 1 node. */
  storedBytes: { database: number; index: number }
  latencies: Latency[]
  traffic: { name: string; count: number; bytes: number }[]
  samples: Sample[]
}

export function printResult(result: Result): void {
  const { latencies, samples, storedBytes } = result
  const { seconds } = samples.at(-1)!
  printTable('Latency', latencies, [
    { title: 'action', value: (row) => row.name },
    { title: 'count', value: (row) => integer(row.count) },
    { title: 'p50 ms', value: (row) => integer(row.p50Ms) },
    { title: 'p99 ms', value: (row) => integer(row.p99Ms) },
    { title: 'max ms', value: (row) => integer(row.maxMs) },
  ])
  const total = { name: 'total', count: 0, bytes: 0 }
  for (const { count, bytes } of result.traffic) {
    total.count += count
    total.bytes += bytes
  }
  printTable(
    'Received by all clients',
    [...result.traffic.toSorted((a, b) => b.bytes - a.bytes), total],
    [
      { title: 'frame or call', value: (row) => row.name },
      { title: 'per s', value: (row) => (row.count / seconds).toFixed(1) },
      { title: 'KB/s', value: (row) => integer(row.bytes / seconds / 1000) },
    ],
  )
  printProcesses(result)
  printMemory(samples)
  console.log(
    `\nDisk space per message and node: ${integer(storedBytes.database)} bytes in the database, ${integer(storedBytes.index)} bytes in the search index`,
  )
  console.log(`Connecting all devices: ${integer(result.connectSeconds)} s`)

  const goal = (name: string, figure: 'p99Ms' | 'maxMs', limitMs: number) => {
    const ms = latencies.find((row) => row.name === name)?.[figure]
    return {
      goal: `${name} (${figure.slice(0, 3)}) ≤ ${integer(limitMs)} ms`,
      value: ms === undefined ? '–' : `${integer(ms)} ms`,
      reached: ms === undefined ? null : ms <= limitMs,
    }
  }
  const nodeBytes = Math.max(...samples.at(-1)!.nodes.map(({ peakBytes }) => peakBytes))
  printGoals([
    goal('message: last device', 'p99Ms', goals.messageP99Ms),
    goal('roll call: last browser', 'maxMs', goals.rollCallMs),
    goal('roll call: last pager', 'maxMs', goals.rollCallMs),
    goal('roll call: answer stored', 'p99Ms', goals.answerP99Ms),
    {
      goal: `peak memory of a node ≤ ${megabytes(goals.nodeBytes)} MB`,
      value: `${megabytes(nodeBytes)} MB`,
      reached: nodeBytes <= goals.nodeBytes,
    },
  ])
}

const processesOf = ({ nodes, etcd, generator }: Sample): (Usage & { name: string })[] => [
  ...nodes.map((usage, i) => ({ ...usage, name: `node ${i + 1}` })),
  ...etcd.map((usage, i) => ({ ...usage, name: `etcd ${i + 1}` })),
  { ...generator, name: 'generator' },
]

function printProcesses({ samples, messages }: Result): void {
  const [first, last] = [samples[0]!, samples.at(-1)!]
  const before = processesOf(first)
  const rows = processesOf(last).map(({ name, cpuSeconds, writtenBytes, peakBytes }, i) => ({
    name,
    cpuSeconds: cpuSeconds - before[i]!.cpuSeconds,
    writtenBytes: writtenBytes - before[i]!.writtenBytes,
    peakBytes,
  }))
  printTable(`Processes: all work of ${integer(last.seconds)} s with ${integer(messages)} messages`, rows, [
    { title: 'process', value: (row) => row.name },
    { title: 'CPU s', value: (row) => row.cpuSeconds.toFixed(1) },
    { title: 'CPU, of 1 core', value: (row) => percent(row.cpuSeconds / last.seconds) },
    { title: 'CPU ms/message', value: (row) => ((row.cpuSeconds * 1000) / messages).toFixed(1) },
    { title: 'written KB/message', value: (row) => integer(row.writtenBytes / 1000 / messages) },
    { title: 'peak MB', value: (row) => megabytes(row.peakBytes) },
  ])
  const others = rows.reduce(
    (rest, row) => rest - row.cpuSeconds,
    last.machineCpuSeconds - first.machineCpuSeconds,
  )
  console.log(`\nothers CPU: ${percent(Math.max(0, others) / last.seconds)}`)
}

/** Garbage collection moves memory up and down, so a leak shows as a rising minimum. */
function printMemory(samples: Sample[]): void {
  const perRow = Math.ceil((samples.length - 1) / memoryRows)
  const periods = [...Map.groupBy(samples.slice(1), (_, i) => Math.floor(i / perRow)).values()]
  printTable('Resident memory in MB, lowest–highest', periods, [
    { title: 'until minute', value: (period) => (period.at(-1)!.seconds / 60).toFixed(1) },
    ...processesOf(samples[0]!).map(({ name }, i) => ({
      title: name,
      value: (period: Sample[]) => {
        const bytes = period.map((sample) => processesOf(sample)[i]!.rssBytes)
        return `${megabytes(Math.min(...bytes))}–${megabytes(Math.max(...bytes))}`
      },
    })),
  ])
}
