/** Stores this process's observations in the background. See DESIGN.md. */
import { alarmId } from '@holdfast/api/contract/alarm-state'
import type { NodeCalls } from '../../../data/calls/node-calls.ts'
import type { NodeValues } from '../../../data/node-values.ts'
import type { Part } from '../../../data/part.ts'
import type { Standing } from '../../../data/standing.ts'
import type { Clock } from '../../../platform/clock.ts'
import { Job } from '../../../platform/jobs/job.ts'
import type { Logger } from '../../../platform/logger.ts'
import { isWaiting } from '../../../state/alarms/alarm-states.ts'
import type { TimelineRecord } from '../../../state/alarms/timeline-spans.ts'
import type { AlarmBoard } from '../runtime/alarm-board.ts'
import type { StoredCopies } from '../runtime/unstored/stored-copies.ts'
import { PendingRecords } from './pending-records.ts'
import { RoutingWatch, type RoutingWatchOptions } from './routing-watch.ts'
import {
  CoreSubmission,
  type CoreSubmissionOptions,
  EdgeSubmission,
  placeOf,
  type Submission,
} from './submission.ts'

/** A crash loses the rings of at most 2 ticks and 1 commit. */
const tickMs = 250
const retryMs = 2000

interface TimelineWriterOptions extends RoutingWatchOptions, CoreSubmissionOptions {
  clock: Clock
  standing: Standing
  liveAlarms: RoutingWatchOptions['liveAlarms'] & Pick<AlarmBoard, 'watch'>
  nodeCalls: Pick<NodeCalls, 'find'>
  unstored: { copies: Pick<StoredCopies, 'onStored'> }
  values: NodeValues
  logger: Logger
  isWorker: boolean
}

export class TimelineWriter implements Part {
  readonly name = 'alarm-timeline'
  readonly jobs = [new Job({ name: 'alarm-timeline', everyMs: tickMs, run: () => this.#tick() })]
  /** Null in a worker process, which only rings its own connections. */
  readonly routing: RoutingWatch | null
  readonly core: CoreSubmission
  readonly #o: TimelineWriterOptions
  readonly #pending: PendingRecords
  readonly #submission: Submission
  /** IDs of the alarms that have ended since the last tick. */
  readonly #ended = new Set<string>()
  /** Monotonic. Infinity: a batch is in flight. */
  #submitAt = Number.NEGATIVE_INFINITY
  #isRunning = false
  #hasWaited = false

  constructor(options: TimelineWriterOptions) {
    const { standing, isWorker, clock, values, liveAlarms } = options
    this.#o = options
    this.routing = isWorker ? null : new RoutingWatch(options)
    this.core = new CoreSubmission(options)
    this.#submission = standing.remoteCore === null ? this.core : new EdgeSubmission(options)
    this.#pending = new PendingRecords(clock, isWorker || standing.isGateway ? null : values)
    options.unstored.copies.onStored((id, message) => this.#pending.rename(id, alarmId(message)))
    options.timeline.onStored = (id, messageId) => this.#pending.rename(id, messageId)
    liveAlarms.watch((alarm) => (isWaiting(alarm) ? this.#ended.delete(alarm.id) : this.#ended.add(alarm.id)))
  }

  start(): void {
    this.#isRunning = true
    this.#pending.load()
  }

  stop(): void {
    this.#isRunning = false
    this.#collect()
    this.#pending.save({ isFinal: true })
  }

  /** The records that may not be stored yet, so that this node's answers are complete at once and during an outage. */
  unstored(): TimelineRecord[] {
    this.#collect()
    return this.#pending.all()
  }

  #tick(): void {
    this.#submission.expire?.()
    // A tick lets a delivery finish, but not twice in a row.
    this.#hasWaited = !this.#hasWaited && this.#o.timeline.isBusy
    if (this.#hasWaited) return
    // Before the new records, so that only those are saved that 1 attempt has not stored.
    if (this.#canSubmit) this.#pending.save()
    this.#collect()
    if (this.#canSubmit) this.#submit()
    else this.#pending.save()
  }

  get #canSubmit(): boolean {
    const { standing } = this.#o
    return standing.readOnly() === null && standing.remoteCore?.state.isLive !== false
  }

  #collect(): void {
    const { timeline, nodeCalls, standing, logger } = this.#o
    // The watch needs the rings so far, and adds the skips.
    const rings = timeline.take()
    this.routing?.update()
    for (const id of this.#ended) timeline.forget(id)
    this.#ended.clear()
    const records = [...rings, ...timeline.take()]
    if (records.length === 0) return
    const { name } = nodeCalls.find(undefined)
    const place =
      standing.remoteCore === null ? { node: name } : placeOf({ name, isGateway: standing.isGateway })
    for (const record of records) Object.assign(record.detail, place)
    const dropped = this.#pending.add(records)
    if (dropped > 0)
      logger.warn({ dropped }, 'too many timeline records are waiting, so new ones were dropped')
  }

  #submit(): void {
    const { clock, logger } = this.#o
    const batch = clock.monotonic() < this.#submitAt ? [] : this.#pending.nextBatch()
    if (batch.length === 0) return
    this.#submitAt = Infinity
    void this.#submission
      .submit(batch)
      .catch((error: unknown) => void logger.warn({ err: error }, 'timeline records will be stored later'))
      .then((unknown) => {
        this.#submitAt = clock.monotonic() + (unknown ? 0 : retryMs)
        if (unknown && this.#isRunning) this.#pending.settle(unknown)
      })
  }
}
