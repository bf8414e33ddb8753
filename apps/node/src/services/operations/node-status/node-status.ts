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
import type { Services } from '@holdfast/api/contract/services'
import type { Config } from '../../../config/config.ts'
import { nodeCall, noInput } from '../../../data/calls/definition.ts'
import type { NodeCalls } from '../../../data/calls/node-calls.ts'
import type { Host } from '../../../data/host.ts'
import type { Part } from '../../../data/part.ts'
import type { Standing } from '../../../data/standing.ts'
import type { Overview } from '../overview/overview.ts'
import { ChartStore } from './chart-store.ts'
import { readDiskHealth } from './disk-health.ts'
import { DiskUsageCache, measureDiskUsage } from './disk-usage.ts'

/** A crash loses at most this much chart history. Each save is also the disk's test write. */
const saveMs = 60_000

export interface NodeStatusOptions extends Pick<Host, 'folder' | 'disk' | 'logger'> {
  config: Pick<Config, 'backupDir'>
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
  #timer: NodeJS.Timeout | null = null
  #saving: Promise<void> | null = null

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
      nodeStatus: { get: ({ node }) => get(node, {}), charts: ({ node, range }) => charts(node, { range }) },
    }
  }

  async start(): Promise<void> {
    await this.#store.load()
    void this.#record()
    void this.#save()
    this.#timer = setInterval(() => void this.#save(), saveMs)
  }

  async stop(): Promise<void> {
    this.#stopping.abort()
    if (this.#timer === null) return
    clearInterval(this.#timer)
    await this.#saving
    await this.#save()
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
    if (standing.home !== null) return standing.isGateway ? 'gateway' : 'edge'
    if (standing.mode === 'single') return 'single'
    return standing.leads() ? 'leader' : 'follower'
  }

  async #record(): Promise<void> {
    const { overview, disk } = this.#o
    for await (const sample of overview.live(this.#stopping.signal)) {
      const { totalBytes, freeBytes } = disk.space
      this.#store.add({ ...sample, diskUsedBytes: totalBytes > 0 ? totalBytes - freeBytes : null })
    }
  }

  #save(): Promise<void> {
    this.#saving ??= this.#store
      .save()
      .then(
        (flushMs) => {
          this.#testWrite = { flushMs, writeError: null }
        },
        ({ code = 'unknown' }: NodeJS.ErrnoException) => {
          if (code !== this.#testWrite.writeError)
            this.#o.logger.warn({ code }, 'the charts could not be saved')
          this.#testWrite = { flushMs: null, writeError: code }
        },
      )
      .finally(() => {
        this.#saving = null
      })
    return this.#saving
  }
}
