import type { HoldfastError } from '@holdfast/api/contract/errors'
import type { Job } from '../platform/jobs/job.ts'
import type { Effect } from '../state/effects.ts'
import type { StageTimes } from './stage-times.ts'

/**
 * The replicated log: takes encoded commands, puts them in one order, makes them durable, and has the state machine
 * apply them. Engines: `local` (single node), `etcd` (cluster), `follow` (edge node) and `beside` (another process of a
 * node). Every engine keeps these promises:
 * - `settle` is called exactly once for each accepted command, after its batch is durable and applied;
 * - commits are told in log order, after the settles of their own commands;
 * - a command whose settle reported success is never lost.
 */
export interface Log {
  /**
   * Offers one encoded command (state/commands.ts) of somebody: a person's id, or that of an actor who is none. What waits
   * is taken in turns, one command of each.
   * @param sessionId in which an entry is written, for a log that lets it wait
   * @throws HoldfastError `busy` when too many commands wait already, `shutting-down` after stop.
   */
  propose(command: string, settle: Settle, who?: string, sessionId?: string): void
  /** Throws if `propose` would refuse somebody who signs in now, which is costly before anything is proposed. */
  admit(who?: string): void
  /** Index of the newest applied batch. */
  readonly index: number
  /** The newest revision of the cluster's log that is applied; 0 on a single node. */
  readonly revision: number
  /** Where the time of this node's own batches goes. */
  readonly stages: StageTimes
  /** State chain after that batch, hex. */
  readonly chain: string
  /**
   * Resolves when everything that any node acknowledged before the call is applied here (a linearizable read).
   * @throws Error when the other nodes do not answer
   */
  readIndex(): Promise<void>
  /** Stops checkpoints of the write-ahead log while the database is copied, or allows them again. */
  holdCheckpoints(held: boolean): void
  /** Registers the one listener for commits; called before start. */
  onCommit(listener: (commit: Commit) => void): void
  /** The engine's maintenance, which runs between `start` and `stop`. */
  readonly jobs?: readonly Job[]
  start(): Promise<void>
  /** Refuses new commands, waits for those accepted, and closes the state machine. */
  stop(): Promise<void>
}

/** Time of the entry in ms since 1970, and the command's result; or the refusal. */
export type Settle = (error: HoldfastError | null, value: unknown, at: number) => void

export interface Commit {
  index: number
  /** Milliseconds since 1970; never goes back. */
  at: number
  commands: number
  effects: Effect[]
}
