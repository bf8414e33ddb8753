import { isDeepStrictEqual } from 'node:util'
import {
  type LogServer,
  type LogServerProblem,
  logServerAddress,
} from '@holdfast/api/contract/audit-forwarding'
import { msg } from '@holdfast/api/contract/node-text'
import type { Alerts } from '../../../platform/alerts.ts'
import type { Clock } from '../../../platform/clock.ts'
import { backoffMs } from '../../../platform/jobs/backoff.ts'
import { textOf } from '../../../platform/texts.ts'
import type { ForwardingConfig, ForwardingProgress } from '../../../state/audit/forwarding.ts'

export const forwardingLimits = {
  /** Events per connection, and so the most that one failure repeats. */
  batchEvents: 10_000,
  retry: { firstMs: 1000, maxMs: 30_000 },
  /** With the send timeout and a rule's default delay, staff are notified within 2 minutes. */
  alertAfterMs: 45_000,
} as const

const alertCode = 'audit-forwarding'

export interface ForwarderOptions {
  clock: Clock
  alerts: Pick<Alerts, 'raise' | 'clear'>
  leads(): boolean
  config(): ForwardingConfig
  /** Sequence number of the newest event. */
  head(): number
  saved(): ForwardingProgress
  save(version: number, progress: ForwardingProgress): Promise<unknown>
  send(server: LogServer, fromSeq: number, toSeq: number): Promise<LogServerProblem | null>
}

/** The leader's state for one configuration. It is ahead of the saved progress while the facility is read-only. */
interface Run {
  version: number
  server: LogServer
  progress: ForwardingProgress
  failures: number
  retryAtMs: number
}

/** Decides which events to send and when, saves the progress and raises the alert. */
export class Forwarder {
  readonly #o: ForwarderOptions
  #run: Run | null = null

  constructor(options: ForwarderOptions) {
    this.#o = options
  }

  /** Sends at most 1 batch to the configured server. Calls must not overlap. */
  async step(): Promise<void> {
    const { clock, alerts } = this.#o
    const run = await this.#currentRun()
    if (run === null) return alerts.clear(alertCode)
    if (run.progress.position < this.#o.head() && clock.monotonic() >= run.retryAtMs)
      await this.#sendBatch(run)
    this.#updateAlert(run.progress)
    if (!isDeepStrictEqual(run.progress, this.#o.saved())) await this.#o.save(run.version, run.progress)
  }

  async #currentRun(): Promise<Run | null> {
    const { version, server, eventSeq } = this.#o.config()
    const previous = this.#run
    this.#run = null
    if (!this.#o.leads()) return null
    const saved = this.#o.saved()
    if (previous?.version === version && previous.progress.position >= saved.position) this.#run = previous
    else if (server !== null) this.#run = { version, server, progress: saved, failures: 0, retryAtMs: 0 }
    // One attempt to tell the previous server who removed or replaced it.
    if (
      previous !== null &&
      (server === null || logServerAddress(server) !== logServerAddress(previous.server))
    ) {
      const fromSeq = Math.max(previous.progress.position, eventSeq - forwardingLimits.batchEvents) + 1
      if (fromSeq <= eventSeq) await this.#o.send(previous.server, fromSeq, eventSeq)
    }
    return this.#run
  }

  async #sendBatch(run: Run): Promise<void> {
    const { clock } = this.#o
    const { batchEvents, retry } = forwardingLimits
    const { position, failure } = run.progress
    const toSeq = Math.min(this.#o.head(), position + batchEvents)
    const startedAt = clock.now()
    const problem = await this.#o.send(run.server, position + 1, toSeq)
    if (problem === null) {
      run.progress = { position: toSeq, deliveredAt: clock.now(), failure: null }
      run.failures = 0
      return
    }
    run.retryAtMs = clock.monotonic() + backoffMs(retry, ++run.failures)
    // Compared by code: some messages contain the time, and would be saved again at every attempt.
    if (problem.code !== failure?.code)
      run.progress = { ...run.progress, failure: { ...problem, since: failure?.since ?? startedAt } }
  }

  #updateAlert({ position, failure }: ForwardingProgress): void {
    const { clock, alerts } = this.#o
    if (failure === null || clock.now() - failure.since < forwardingLimits.alertAfterMs)
      alerts.clear(alertCode)
    else
      alerts.raise(
        'warning',
        alertCode,
        msg`Audit forwarding is failing (backlog: ${this.#o.head() - position}). ${textOf(failure)} The events are kept and retried.`,
      )
  }
}
