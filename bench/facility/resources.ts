import { readdirSync, readFileSync } from 'node:fs'
import { BenchError } from '../lib/bench-error.ts'
import { readMachineCpuSeconds, readProcess } from '../lib/process-tree.ts'
import { sleepUntil } from './until.ts'

export interface Usage {
  cpuSeconds: number
  rssBytes: number
  /** The highest resident memory since the process started. */
  peakBytes: number
  writtenBytes: number
}

export interface Sample {
  seconds: number
  machineCpuSeconds: number
  nodes: Usage[]
  etcd: Usage[]
  generator: Usage
}

const sampleMs = 10_000

/** Samples the processes every 10 s, from now until `endAt`. */
export async function sampleResources(nodePids: number[], endAt: number): Promise<Sample[]> {
  const startAt = performance.now()
  const etcdPids = nodePids.length === 1 ? [] : nodePids.map(etcdOf)
  const samples: Sample[] = []
  for (let at = startAt; at < endAt + sampleMs; at += sampleMs) {
    await sleepUntil(Math.min(at, endAt))
    samples.push({
      seconds: (performance.now() - startAt) / 1000,
      machineCpuSeconds: readMachineCpuSeconds(),
      nodes: nodePids.map(usageOf),
      etcd: etcdPids.map(usageOf),
      generator: usageOf(process.pid),
    })
  }
  return samples
}

function etcdOf(nodePid: number): number {
  for (const pid of readdirSync('/proc').map(Number).filter(Number.isInteger))
    if (
      readProcess(pid)?.parent === nodePid &&
      readFileSync(`/proc/${pid}/comm`, 'latin1').startsWith('etcd')
    )
      return pid
  throw new BenchError(`process ${nodePid} runs no etcd`)
}

function usageOf(pid: number): Usage {
  const figures = readProcess(pid)
  if (figures === undefined) throw new BenchError(`process ${pid} of the facility has ended`)
  const writtenBytes = Number(/^write_bytes: (\d+)/m.exec(readFileSync(`/proc/${pid}/io`, 'latin1'))?.[1])
  const peakBytes = 1024 * Number(/^VmHWM:\s+(\d+)/m.exec(readFileSync(`/proc/${pid}/status`, 'latin1'))?.[1])
  return { cpuSeconds: figures.cpuSeconds, rssBytes: figures.rssBytes, peakBytes, writtenBytes }
}
