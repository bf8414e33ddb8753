/** The state of a node: views, and the service behind the procedures. */

import * as z from 'zod'
import type { Caller } from './calls.ts'
import { coreLinkStateSchema } from './frames.ts'
import { optionalNodeText } from './node-text-schema.ts'
import { optionalTexts } from './texts-schema.ts'

const alertSchema = z.object({
  level: z.enum(['info', 'warning', 'alert']),
  code: z.string(),
  message: z.string(),
  /** `message` as an ID with values, for translation. */
  text: optionalNodeText,
  since: z.number(),
})
export type Alert = z.infer<typeof alertSchema>

/** One moment of the node, for Overview. Rates are per second over the last interval. */
const liveSampleSchema = z.object({
  at: z.number(),
  messagesPerSecond: z.number(),
  deliveriesPerSecond: z.number(),
  commandsPerSecond: z.number(),
  connections: z.number(),
  peopleOnline: z.number(),
  /** Median and 99th percentile of the time from a send frame to its acknowledgement, in ms; null without sends. */
  ackP50Ms: z.number().nullable(),
  ackP99Ms: z.number().nullable(),
  rssBytes: z.number(),
  cpuPercent: z.number(),
  eventLoopP99Ms: z.number(),
  logIndex: z.number(),
})
export type LiveSample = z.infer<typeof liveSampleSchema>

/** How long messages take, and where the time goes: means of the last quarter of a minute, ms. */
const paceSchema = z.object({
  /** From a send frame to its acknowledgement; null: nothing was sent. */
  ackMs: z.number().nullable(),
  /**
   * A change waits in the node for its batch · the cluster's log (Raft) confirms it · it is applied · it is put on the disk.
   * Null: there was none.
   */
  stages: z.object({ wait: z.number(), log: z.number(), apply: z.number(), flush: z.number() }).nullable(),
  /** How long the etcd of each member takes to answer this node, and to write to its disk; null: not known. */
  members: z.array(
    z.object({ name: z.string(), answerMs: z.number().nullable(), flushMs: z.number().nullable() }),
  ),
  /** What makes them slow, in one line; null: they are not. */
  slow: z.string().nullable(),
  texts: optionalTexts,
})
export type Pace = z.infer<typeof paceSchema>

export const statusViewSchema = z.object({
  facility: z.string(),
  nodeId: z.string(),
  nodeName: z.string(),
  version: z.string(),
  mode: z.enum(['single', 'cluster']),
  caFingerprint: z.string(),
  startedAt: z.number(),
  now: z.number(),
  /** Programs are not counted. */
  people: z.number(),
  devices: z.object({
    approved: z.number(),
    pending: z.number(),
    /** Approved devices that are not connected. */
    offline: z.number(),
    /** Offline devices that have an offline alert set. */
    offlineWatched: z.number(),
  }),
  channels: z.number(),
  messages: z.number(),
  /** Those of messages, and the bytes of their content. */
  files: z.object({ count: z.number(), bytes: z.number() }),
  /** Of the database. */
  dataBytes: z.number(),
  diskFreeBytes: z.number(),
  diskTotalBytes: z.number(),
  /** Of the data folder, as far as the operating system shows it. */
  diskEncryption: z.enum(['on', 'off', 'unknown']),
  logIndex: z.number(),
  stateChain: z.string(),
  auditEvents: z.number(),
  auditHead: z.string(),
  searchLag: z.number(),
  addresses: z.array(z.string()),
  certificateExpiresAt: z.number(),
  alerts: z.array(alertSchema),
  pace: paceSchema,
  /** Of an edge node: how its line to the facility is. It knows nothing of the audit log, files and backups. */
  home: coreLinkStateSchema.exactOptional(),
  sample: liveSampleSchema,
  /** The newest samples, oldest first, one a second, at most 300. */
  history: z.array(liveSampleSchema),
})
export type StatusView = z.infer<typeof statusViewSchema>

/** The part of a node's status that a page follows live. The name comes with the alerts, because a page can fail over to another node. */
export interface CurrentStatus extends Pick<StatusView, 'nodeName' | 'alerts'> {
  peopleOnline: number
}

export interface OverviewApi {
  status(caller: Caller): Promise<StatusView>
  current(caller: Caller): CurrentStatus
}

export type DiskEncryption = StatusView['diskEncryption']
