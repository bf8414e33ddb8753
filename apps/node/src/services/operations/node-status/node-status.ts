import { join } from 'node:path'
import {
  type ChartRange,
  type ChartsView,
  chartsQuery,
  chartsViewSchema,
  type DiskHealth,
  type NodeStatusView,
  nodeStatusViewSchema,
} from '@holdfast/api/contract/node-status'
import type { LiveSample } from '@holdfast/api/contract/overview'
import type { Services } from '@holdfast/api/contract/services'
import type { Config } from '../../../config/config.ts'
import { nodeCall, noInput } from '../../../data/calls/definition.ts'
import type { NodeCalls } from '../../../data/calls/node-calls.ts'
import type { Host } from '../../../data/host.ts'
import type { Part } from '../../../data/part.ts'
import type { Standing } from '../../../data/standing.ts'
import { Job } from '../../../platform/jobs/job.ts'
import { wordedForPerson } from '../../../state/concealed-names.ts'
import type { Directory } from '../../../state/directory.ts'
import type { Overview } from '../overview/overview.ts'
import { ChartStore } from './chart-store.ts'
import { readDiskHealth } from './disk-health.ts'
import { DiskUsageCache, measureDiskUsage } from './disk-usage.ts'

/** A crash loses at most this much chart history. Each save is also the disk's test write. */
const saveMs = 60_000

export interface NodeStatusOptions extends Pick<Host, 'folder' | 'disk' | 'logger'> {
  config: Pick<Config, 'backupDir'>
  directory: Directory
  standing: Standing
  overview: Overview
  nodeCalls: NodeCalls
}

const getCall = nodeCall('status.get', noInput, nodeStatusViewSchema)
const chartsCall = nodeCall('status.charts', chartsQuery, chartsViewSchema)

/** Records this node's charts, and serves the status and charts of any node. It starts after the overview. */
export class NodeStatus implements Part {
  readonly name = 'node status'
  readonly api: Pick<Services, 'nodeStatus'>
  readonly #o: NodeStatusOptions
  readonly #store: ChartStore
  readonly #usage: DiskUsageCache
  readonly #stopping = new AbortController()
  #testWrite: Pick<DiskHealth, 'flushMs' | 'writeError'> = { flushMs: null, writeError: null }
  readonly #job = new Job({ name: 'charts', everyMs: saveMs, runsAtStart: true, run: () => this.#save() })
  readonly jobs = [this.#job]
  #isLoaded = false

  constructor(options: NodeStatusOptions) {
    this.#o = options
    const { folder, config, nodeCalls } = options
    this.#store = new ChartStore(join(folder.path, 'charts.bin'))
    this.#usage = new DiskUsageCache(() =>
      measureDiskUsage(folder.path, config.backupDir, this.#stopping.signal),
    )
    const get = nodeCalls.handle(getCall, () => this.view())
    const charts = nodeCalls.handle(chartsCall, ({ range }) => this.charts(range))
    this.api = {
      nodeStatus: {
        get: async ({ node }, caller) => {
          const view = await get(node, {})
          const alerts = wordedForPerson(view.status.alerts, options.directory, caller)
          return { ...view, status: { ...view.status, alerts } }
        },
        charts: ({ node, range }) => charts(node, { range }),
      },
    }
  }

  async start(): Promise<void> {
    await this.#store.load()
    const { overview } = this.#o
    this.#record(overview.latest)
    overview.onSample = (sample) => this.#record(sample)
    this.#isLoaded = true
  }

  async stop(): Promise<void> {
    this.#stopping.abort()
    await this.#job.stop()
    if (this.#isLoaded) await this.#save().catch(() => {})
  }

  async view(): Promise<NodeStatusView> {
    const { overview, folder, nodeCalls } = this.#o
    const { id: nodeId, name: nodeName } = nodeCalls.find(undefined)
    const [{ history: _, ...status }, usage, health] = await Promise.all([
      overview.status(),
      this.#usage.read(),
      readDiskHealth(folder.path),
    ])
    return {
      role: this.#role(),
      status: { ...status, nodeId, nodeName },
      disk: { usage, health: { ...health, ...this.#testWrite } },
    }
  }

  charts(range: ChartRange): ChartsView {
    return this.#store.read(range, this.#o.overview.latest.at)
  }

  #role(): NodeStatusView['role'] {
    const { standing } = this.#o
    if (standing.remoteCore !== null) return standing.isGateway ? 'gateway' : 'edge'
    if (standing.mode === 'single') return 'single'
    return standing.leads() ? 'leader' : 'follower'
  }

  #record(sample: LiveSample): void {
    const { totalBytes, freeBytes } = this.#o.disk.space
    this.#store.add({ ...sample, diskUsedBytes: totalBytes > 0 ? totalBytes - freeBytes : null })
  }

  async #save(): Promise<void> {
    try {
      this.#testWrite = { flushMs: await this.#store.save(), writeError: null }
    } catch (error) {
      this.#testWrite = { flushMs: null, writeError: (error as NodeJS.ErrnoException).code ?? 'unknown' }
      throw error
    }
  }
}
