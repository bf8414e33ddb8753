import type { Text } from '@holdfast/api/contract/text-fields'
import type { Clock } from '../../platform/clock.ts'
import type { Logger } from '../../platform/logger.ts'
import type { FacilityTime } from '../facility-time.ts'
import type { EtcdCredentials } from './etcd-client.ts'
import type { EtcdProcessOptions } from './etcd-process.ts'
import type { HeardReport } from './node-reports.ts'

/** A node's report of its own state. */
export type OwnState = 'online' | 'restoring' | 'diverged'

export interface EtcdLogOptions {
  databaseFile: string
  nodeId: string
  version: string
  generation: string
  /**
   * How an existing state enters the log: a `founder` continues with it in a new one, `renamed` in the same one; a `member` must
   * have it from this cluster; one that joined again keeps `nothing`.
   */
  adopts: 'founder' | 'renamed' | 'member' | 'nothing'
  /** Whether etcd starts only when `takePart` is called. */
  waits: boolean
  /** Whether this node has been removed: its state can be read, and etcd does not start. */
  retired: boolean
  clientPort: number
  /** As they are now: they change while it runs. */
  credentials: () => EtcdCredentials
  process: Omit<EtcdProcessOptions, 'onExit' | 'logger' | 'clientPort'>
  clock: Clock
  time: FacilityTime
  logger: Logger
  /** Why this node is read-only even with a quorum; null if it is not. */
  held: () => Text | null
  /** What is known about why the others cannot be reached, a sentence; null: nothing. */
  lost: () => Text | null
  /** The log applies and proposes nothing until this has resolved. */
  beforeApplying?: () => Promise<void>
  onFailure: (code: 'disk-full' | 'internal', message: string) => void
  /** Told once when the state cannot be brought up to date by the log, and has to come from another node. */
  onRestoreNeeded: (reason: string) => void
  /** Called when the cluster becomes writable or read-only. */
  onWritable: (writable: boolean, reason: Text | null) => void
  /** Told why etcd ended by itself; it starts again. */
  onEtcdEnd?: (why: string) => void
  /** Called with each node's report about itself. */
  onReport?: (report: HeardReport) => void
}
