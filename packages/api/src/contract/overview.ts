/** The state of a node: views, and the service behind the procedures. */
import type { HomeLine } from './frames.ts'

export interface Alert {
  level: 'info' | 'warning' | 'alert'
  code: string
  message: string
  since: number
}

/** One moment of the node, for Overview. Rates are per second over the last interval. */
export interface LiveSample {
  at: number
  messagesPerSecond: number
  deliveriesPerSecond: number
  commandsPerSecond: number
  connections: number
  peopleOnline: number
  /** Median and 99th percentile of the time from a send frame to its acknowledgement, in ms; null without sends. */
  ackP50Ms: number | null
  ackP99Ms: number | null
  rssBytes: number
  cpuPercent: number
  eventLoopP99Ms: number
  logIndex: number
}

/** How long messages take, and where the time goes: means of the last quarter of a minute, ms. */
export interface Pace {
  /** From a send frame to its acknowledgement; null: nothing was sent. */
  ackMs: number | null
  /**
   * A change waits in the node for its batch · the cluster's log (Raft) confirms it · it is applied · it is put on the disk.
   * Null: there was none.
   */
  stages: { wait: number; log: number; apply: number; flush: number } | null
  /** How long the etcd of each member takes to answer this node, and to write to its disk; null: not known. */
  members: { name: string; answerMs: number | null; flushMs: number | null }[]
  /** What makes them slow, in one line; null: they are not. */
  slow: string | null
}

export interface StatusView {
  facility: string
  nodeId: string
  nodeName: string
  version: string
  mode: 'single' | 'cluster'
  caFingerprint: string
  startedAt: number
  now: number
  /** Programs are not counted. */
  people: number
  devices: {
    approved: number
    pending: number
    /** Approved devices that are not connected. Absent before version 0.3. */
    offline?: number
    /** Offline devices that have an offline alert set. Absent before version 0.3. */
    offlineWatched?: number
  }
  channels: number
  messages: number
  /** Those of messages, and the bytes of their content. Absent before version 0.2. */
  files?: { count: number; bytes: number }
  /** Of the database. */
  dataBytes: number
  diskFreeBytes: number
  diskTotalBytes: number
  logIndex: number
  stateChain: string
  auditEvents: number
  auditHead: string
  searchLag: number
  addresses: string[]
  certificateExpiresAt: number
  alerts: Alert[]
  /** Absent before version 0.2. */
  pace?: Pace
  /** Of an edge node: how its line to the facility is. It knows nothing of the audit log, files and backups. */
  home?: HomeLine
  sample: LiveSample
  /** The newest samples, oldest first, one a second, at most 300. */
  history: LiveSample[]
}

export interface OverviewApi {
  status(): Promise<StatusView>
  live(signal: AbortSignal): AsyncIterable<LiveSample & { alerts: Alert[] }>
}
