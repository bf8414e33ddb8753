/** What passes between a log engine and the writer thread. */

import type { Effect } from '../state/effects.ts'
import type { Outcome } from '../state/machine.ts'
import type { LogEntry, LogPosition } from '../state/sequencer.ts'

export interface WriterData {
  databaseFile: string
  synchronous: 'FULL' | 'NORMAL'
  /** Whose batches' outcomes are told; others' are settled elsewhere. */
  nodeId: string
  /** Only of a node that writes alone: what no other run of any node has (state/timelines.ts). */
  run?: string
}

/** An entry as it stands in etcd. */
export interface EncodedEntry extends Omit<LogEntry, 'text'> {
  value: Uint8Array<ArrayBuffer>
}

/** `flush` puts everything applied so far on the disk; for `purge`, see wal-purge.ts. */
export type Maintenance = 'flush' | 'purge'

export type ToWriter =
  /** The encoding of a batch: applied at once, and the transaction is its durable record. */
  | string
  /** Entries of a cluster's log, as one watch brought them. After one that failed, its watch's are passed over. */
  | { t: 'entries'; watch: number; entries: EncodedEntry[] }
  /** Takes up a cluster's log at this place. */
  | { t: 'adopt'; generation: string; revision: number; survivor: boolean }
  | { t: 'maintain'; task: Maintenance }
  /** Stops checkpoints of the write-ahead log while the database is copied, or allows them again. */
  | { t: 'hold-checkpoints'; held: boolean }
  | { t: 'close' }

export interface AppliedBatch {
  origin: string
  epoch: number
  no: number
  index: number
  chain: string
  at: number
  commands: number
  /** Empty for batches of other nodes. */
  outcomes: (number | Outcome)[]
  effects: Effect[]
}

/** Of one transaction, ms. */
export interface WriterTimes {
  apply: number
  flush: number
}

export type FromWriter =
  | { t: 'ready'; index: number; chain: string; position: LogPosition | null; at: number }
  | { t: 'applied'; watch: number; batches: AppliedBatch[]; took: WriterTimes; revision: number }
  | { t: 'adopted'; position: LogPosition }
  /** The log lacks entries that were never applied here. */
  | { t: 'gap'; watch: number; message: string }
  | { t: 'failed'; watch: number; code: 'disk-full' | 'internal'; message: string }
  /** Everything up to here survives a power cut. */
  | { t: 'flushed'; index: number; revision: number }
  | { t: 'maintained'; error?: { code: 'disk-full' | 'internal'; message: string } }
  | { t: 'closed' }
