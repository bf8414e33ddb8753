import { HoldfastError } from '@holdfast/api/contract/errors'
import { limits } from '@holdfast/api/contract/limits'
import type { Text } from '@holdfast/api/contract/text-fields'
import type { Logger } from '../platform/logger.ts'
import { randomToken } from '../platform/random.ts'
import { encodeBatch, isSignIn } from '../state/commands.ts'
import type { FacilityTime } from './facility-time.ts'
import type { Commit, Log, Settle } from './log.ts'
import { salted } from './salted.ts'
import {
  checkRoom,
  lostWriter,
  noChanges,
  nodeItself,
  settleOne,
  shuttingDown,
  type Waiting,
  waitingCommands,
} from './settle.ts'
import { StageTimes } from './stage-times.ts'
import { Writer } from './writer.ts'
import type { FromWriter } from './writer-protocol.ts'

export interface LocalLogOptions {
  databaseFile: string
  nodeId: string
  clock: FacilityTime
  logger: Logger
  /** Why this node takes no changes, in one line, but for people who sign in; null: it does. */
  held: () => Text | null
  /** Told once for each batch that could not be stored. */
  onFailure: (code: 'disk-full' | 'internal', message: string) => void
}

/**
 * The log of a single node: the SQLite transaction itself is the durable record (WAL, synchronous=FULL). Group commit:
 * while the writer stores one batch, the next one gathers.
 */
export class LocalLog implements Log {
  index = 0
  readonly revision = 0
  chain = ''
  readonly stages = new StageTimes()
  private readonly options: LocalLogOptions
  private readonly writer: Writer
  private readonly waiting = waitingCommands()
  private inflight: Waiting[] = []
  private batches = 0
  /** When the oldest command of the batch that gathers came, and that of the one being stored, ms. */
  private gathersSince = 0
  private storesSince = 0
  private stopping = false
  private listener: (commit: Commit) => void = () => {}
  private onIdle: (() => void) | null = null

  constructor(options: LocalLogOptions) {
    this.options = options
    const { databaseFile, nodeId } = options
    this.writer = new Writer(
      { databaseFile, synchronous: 'FULL', nodeId, run: randomToken(6) },
      (message) => this.receive(message),
      (error) => this.crashed(error),
    )
  }

  get jobs() {
    return [this.writer.purgeJob]
  }

  onCommit(listener: (commit: Commit) => void): void {
    this.listener = listener
  }

  /** @throws OpenError when the state cannot be read */
  async start(): Promise<void> {
    const { index, chain, at } = await this.writer.start()
    this.options.clock.begin(at)
    this.index = index
    this.chain = chain
  }

  propose(command: string, settle: Settle, who = nodeItself): void {
    const held = this.options.held()
    // A person has to decide how it goes on, and signs in for that.
    if (held !== null && !isSignIn(command)) throw noChanges(held)
    this.admit(who)
    if (this.waiting.length === 0) this.gathersSince = this.options.clock.monotonic()
    this.waiting.push(who, { command, settle })
    // Commands that arrive together, such as an array of frames, share 1 flush.
    if (this.inflight.length === 0 && this.waiting.length === 1) queueMicrotask(() => this.cutIfIdle())
  }

  admit(who = nodeItself): void {
    if (this.stopping || !this.writer.running) throw shuttingDown()
    checkRoom(this.waiting, who)
  }

  readIndex(): Promise<void> {
    return Promise.resolve()
  }

  /** Stops checkpoints of the write-ahead log while the database is copied. */
  holdCheckpoints(held: boolean): void {
    this.writer.post({ t: 'hold-checkpoints', held })
  }

  async stop(): Promise<void> {
    this.stopping = true
    this.cutIfIdle()
    if (this.inflight.length > 0)
      await new Promise<void>((resolve) => {
        this.onIdle = resolve
      })
    await this.writer.close()
  }

  private cutIfIdle(): void {
    if (this.inflight.length === 0) this.cut()
  }

  /** Hands what has gathered to the writer as one batch. */
  private cut(): void {
    this.inflight = this.waiting.take({ items: limits.batchCommands, size: limits.batchCharacters })
    if (this.inflight.length === 0) {
      this.onIdle?.()
      return
    }
    this.storesSince = this.gathersSince
    this.batches += 1
    const commands = this.inflight.map((w) => w.command)
    this.writer.post(
      salted(encodeBatch(this.options.nodeId, this.batches, this.options.clock.now(), commands)),
    )
  }

  private receive(message: FromWriter): void {
    const settled = this.inflight
    if (message.t === 'applied') {
      const [batch] = message.batches
      if (batch === undefined) return
      const { index, at, outcomes, effects } = batch
      this.index = index
      this.chain = batch.chain
      this.options.clock.heard(at)
      const { apply, flush } = message.took
      const wait = Math.max(0, this.options.clock.monotonic() - this.storesSince - apply - flush)
      this.stages.batch({ wait, apply, flush })
      this.cut()
      for (const [i, waiting] of settled.entries()) settleOne(waiting.settle, outcomes[i], at)
      this.listener({ index, at, commands: settled.length, effects })
    } else if (message.t === 'failed') {
      this.options.onFailure(message.code, message.message)
      const text =
        message.code === 'disk-full'
          ? "This node's disk is full; nothing was stored. Tell an administrator."
          : 'The node could not store the change; see its log.'
      const error = new HoldfastError(message.code, text)
      this.cut()
      for (const waiting of settled) waiting.settle(error, null, 0)
    }
  }

  /** The writer died: nothing can be stored any more, so what waits is refused and the process must end. */
  private crashed(error: Error): void {
    this.options.logger.fatal({ err: error }, 'the writer thread died')
    this.stopping = true
    const refused = [...this.inflight, ...this.waiting.clear()]
    this.inflight = []
    for (const { settle } of refused) settle(lostWriter(), null, 0)
    this.onIdle?.()
    this.options.onFailure('internal', error.message)
    process.exitCode = 1
    process.kill(process.pid, 'SIGTERM')
  }
}
