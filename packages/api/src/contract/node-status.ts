/** One node's status, disk and charts. */
import * as z from 'zod'
import { type NodeTarget, nodeTarget } from './nodes.ts'
import type { StatusView } from './overview.ts'

export const chartRanges = ['live', 'hour', 'day', 'month', 'year'] as const
export type ChartRange = (typeof chartRanges)[number]

/** The order is part of the format of `charts.bin`. */
export const chartMetrics = [
  'messagesPerSecond',
  'deliveriesPerSecond',
  'ackP50Ms',
  'ackP99Ms',
  'connections',
  'peopleOnline',
  'cpuPercent',
  'rssBytes',
  'diskUsedBytes',
] as const
export type ChartMetric = (typeof chartMetrics)[number]

export const chartsQuery = z.object({ range: z.enum(chartRanges) })
export type ChartsQuery = z.infer<typeof chartsQuery>
export const nodeChartsQuery = chartsQuery.extend(nodeTarget.shape)

export interface ChartsView {
  /** Start of the first interval. */
  from: number
  stepMs: number
  /** The mean of each interval, oldest first; null: nothing was measured. */
  series: Record<ChartMetric, (number | null)[]>
}

/** Bytes on the data disk. `other` is the rest of the data folder. */
export type DiskUsage = Record<'database' | 'files' | 'backups' | 'audit' | 'logs' | 'other', number>

/** Null: the platform does not show the value to an unprivileged process. */
export interface DiskHealth {
  /** Kernel name of the block device, such as `sda3`. */
  device: string | null
  isReadOnly: boolean
  /** Commands that the underlying SCSI or SATA disks have failed since boot. */
  ioErrors: number | null
  /** Errors that ext4 has recorded since its last file system check. */
  fileSystemErrors: number | null
  /** Duration of the latest test flush. */
  flushMs: number | null
  /** Error code of the latest test write, such as `EIO`; null: it succeeded. */
  writeError: string | null
}

export interface NodeStatusView {
  role: 'single' | 'leader' | 'follower' | 'edge' | 'gateway'
  status: Omit<StatusView, 'history'>
  /** `usage` is null until the first measurement has finished. */
  disk: { usage: DiskUsage | null; health: DiskHealth }
}

export interface NodeStatusApi {
  get(input: NodeTarget): Promise<NodeStatusView>
  charts(input: ChartsQuery & NodeTarget): Promise<ChartsView>
}
