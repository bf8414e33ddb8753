/** One node's status, disk and charts. */

import * as z from 'zod'
import type { Caller } from './calls.ts'
import { type NodeTarget, nodeTarget } from './nodes.ts'
import { statusViewSchema } from './overview.ts'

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

export const chartsViewSchema = z.object({
  /** Start of the first interval. */
  from: z.number(),
  stepMs: z.number(),
  /** The mean of each interval, oldest first; null: nothing was measured. */
  series: z.record(z.enum(chartMetrics), z.array(z.number().nullable())),
})
export type ChartsView = z.infer<typeof chartsViewSchema>

/** Bytes on the data disk. `other` is the rest of the data folder. */
const diskUsageSchema = z.record(
  z.enum(['database', 'files', 'backups', 'audit', 'logs', 'other']),
  z.number(),
)
export type DiskUsage = z.infer<typeof diskUsageSchema>

/** Null: the platform does not show the value to an unprivileged process. */
const diskHealthSchema = z.object({
  /** Kernel name of the block device, such as `sda3`. */
  device: z.string().nullable(),
  isReadOnly: z.boolean(),
  /** Commands that the underlying SCSI or SATA disks have failed since boot. */
  ioErrors: z.number().nullable(),
  /** Errors that ext4 has recorded since its last file system check. */
  fileSystemErrors: z.number().nullable(),
  /** Duration of the latest test flush. */
  flushMs: z.number().nullable(),
  /** Error code of the latest test write, such as `EIO`; null: it succeeded. */
  writeError: z.string().nullable(),
})
export type DiskHealth = z.infer<typeof diskHealthSchema>

export const nodeStatusViewSchema = z.object({
  role: z.enum(['single', 'leader', 'follower', 'edge', 'gateway']),
  status: statusViewSchema.omit({ history: true }),
  /** `usage` is null until the first measurement has finished. */
  disk: z.object({ usage: diskUsageSchema.nullable(), health: diskHealthSchema }),
})
export type NodeStatusView = z.infer<typeof nodeStatusViewSchema>

export interface NodeStatusApi {
  get(input: NodeTarget, caller: Caller): Promise<NodeStatusView>
  charts(input: ChartsQuery & NodeTarget): Promise<ChartsView>
}
