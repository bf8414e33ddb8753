import { type ErrorCode, HoldfastError, TextError } from '@holdfast/api/contract/errors'
import type { JobStatus } from '@holdfast/api/contract/jobs'
import { inEnglish, msg, type NodeText } from '@holdfast/api/contract/node-text'
import type { Alerts } from '../alerts.ts'
import type { Clock } from '../clock.ts'
import type { Logger } from '../logger.ts'
import { sentence } from '../sentence.ts'
import { errorText, truncated, verbatim } from '../texts.ts'
import { type Backoff, backoffMs } from './backoff.ts'

const jobLimits = {
  firstRetryMs: 5000,
  maxRetryMs: 60_000,
  /** With these 2 and a rule's default delay, staff are notified within 2 minutes. */
  alertAfterMs: 60_000,
  stalledAfterMs: 60_000,
  errorChars: 300,
} as const

/** These conditions fail many jobs at once, and the node already reports each of them. */
const outageCodes: readonly ErrorCode[] = ['no-quorum', 'read-only', 'disk-full', 'shutting-down']

/** A failure that the part logs and alerts by itself, with better advice. The job lists it and backs off. */
export class ReportedError extends TextError {}

export interface JobSpec {
  /** Public: it appears in `holdfast node jobs`, the metrics and the alert's code. */
  name: string
  everyMs: number
  /** Fails by throwing or rejecting. The signal aborts at shutdown. */
  run(signal: AbortSignal): unknown
  runsAtStart?: true
  leaderOnly?: true
  /** By default 5 s to 60 s, and never longer than `everyMs`. */
  backoff?: Backoff
  /** Time from the start of the first failed run to the alert. Infinity: the part raises a more specific one. */
  alertAfterMs?: number
  alertLevel?: 'alert'
  /** A run that lasts longer raises the alert, and continues. Infinity: the duration depends on the amount of data. */
  stalledAfterMs?: number
}

export interface JobContext {
  clock: Clock
  alerts: Pick<Alerts, 'raise' | 'clear'>
  logger: Pick<Logger, 'debug' | 'info' | 'warn'>
  leads(): boolean
  isReadOnly(): boolean
  /** Starts a monotonic timer, and returns the function that cancels it. */
  after(ms: number, work: () => unknown): () => void
}

/** Periodic work of a part. It does nothing until a `JobRunner` starts it, and its runs never overlap. */
export class Job {
  readonly #spec: JobSpec
  /** Null before the start and after the stop. */
  #context: JobContext | null = null
  #abort = new AbortController()
  #cancelTimer = (): void => {}
  /** Monotonic, like `#failingSince`. */
  #dueAt = Infinity
  #running: Promise<void> | null = null
  #failures = 0
  #failingSince: number | null = null
  #cancelAlertTimer = (): void => {}
  #isRetryRequested = false
  #wasWokenEarly = false
  #error: NodeText | null = null
  #lastSuccessAt: number | null = null

  constructor(spec: JobSpec) {
    this.#spec = spec
  }

  /** The error of the last run, if that failed. */
  get failure(): NodeText | null {
    return this.#error
  }

  status(): JobStatus {
    const { name, everyMs, leaderOnly = false } = this.#spec
    const isStandby = leaderOnly && !this.#context?.leads()
    const error = this.#error && inEnglish(this.#error)
    return { name, lastSuccessAt: this.#lastSuccessAt, error, failures: this.#failures, everyMs, isStandby }
  }

  start(context: JobContext): void {
    this.#context = context
    this.#abort = new AbortController()
    this.#schedule(this.#spec.runsAtStart || this.#wasWokenEarly ? 0 : this.#spec.everyMs)
  }

  /** Resolves when the current run has ended. */
  async stop(): Promise<void> {
    this.#reset()
    this.#context = null
    this.#cancelTimer()
    this.#dueAt = Infinity
    this.#abort.abort()
    await this.#running
  }

  /** Requests a run within `delayMs`, or after the start or the current run. A failing job keeps its backoff. */
  wake(delayMs = 0): void {
    this.#wasWokenEarly = this.#context === null
    if (this.#failures === 0 || this.#running !== null) this.#schedule(delayMs)
  }

  /** Like `wake`, but skips the backoff, because the cause of the failure may have been fixed. */
  retry(): void {
    this.#isRetryRequested = true
    this.resetBackoff()
    this.#schedule(0)
  }

  /** The next failure counts as the first, for example after a run has made progress. */
  resetBackoff(): void {
    this.#failures = 0
  }

  /** Resolves after a run that began after this call. Never rejects. */
  async runNow(): Promise<void> {
    if (this.#running !== null) await this.#running
    await (this.#running ?? this.#begin())
  }

  #schedule(delayMs: number): void {
    if (this.#context === null) return
    const dueAt = this.#context.clock.monotonic() + delayMs
    if (dueAt >= this.#dueAt) return
    this.#dueAt = dueAt
    if (this.#running === null) this.#setTimer(delayMs, () => this.#begin())
  }

  #setTimer(delayMs: number, work: () => unknown): void {
    this.#cancelTimer()
    if (this.#context !== null && delayMs < Infinity) this.#cancelTimer = this.#context.after(delayMs, work)
  }

  async #begin(): Promise<void> {
    const context = this.#context
    if (context === null) return
    const {
      everyMs,
      stalledAfterMs = jobLimits.stalledAfterMs,
      backoff = defaultBackoff(everyMs),
    } = this.#spec
    const startedAt = context.clock.monotonic()
    const ended = Promise.withResolvers<void>()
    this.#running = ended.promise
    this.#dueAt = Infinity
    this.#isRetryRequested = false
    const stalled = () => {
      // A proposal waits until the quorum returns.
      if (context.isReadOnly()) return this.#setTimer(stalledAfterMs, stalled)
      this.#record(new Error(`The run has not ended after ${stalledAfterMs / 1000} s`), 'warn')
      this.#raiseAlert()
    }
    this.#setTimer(stalledAfterMs, stalled)
    await this.#attempt(context)
    const now = context.clock.monotonic()
    const requestedMs = Math.max(0, this.#dueAt - now)
    this.#running = null
    this.#dueAt = Infinity
    if (this.#failures > 0 && !this.#isRetryRequested) this.#schedule(backoffMs(backoff, this.#failures))
    else this.#schedule(Math.min(requestedMs, everyMs - ((now - startedAt) % everyMs)))
    ended.resolve()
  }

  async #attempt({ clock, logger, leads, after, isReadOnly }: JobContext): Promise<void> {
    const { name, leaderOnly, alertAfterMs = jobLimits.alertAfterMs } = this.#spec
    const { signal } = this.#abort
    const startedAt = clock.monotonic()
    try {
      if (leaderOnly && !leads()) return this.#reset()
      await this.#spec.run(signal)
      if (this.#failingSince !== null) logger.info({ job: name }, 'a background job has recovered')
      this.#lastSuccessAt = clock.now()
      this.#reset()
    } catch (error) {
      if (signal.aborted) return
      const isReported =
        error instanceof ReportedError || (error instanceof HoldfastError && outageCodes.includes(error.code))
      this.#failures += 1
      this.#record(error, isReported ? 'debug' : 'warn')
      this.#cancelAlertTimer()
      if (isReported) return
      this.#failingSince ??= startedAt
      const waitMs = this.#failingSince + alertAfterMs - clock.monotonic()
      if (waitMs <= 0) this.#raiseAlert()
      // The next failure may come much later, after the backoff and a timeout.
      else if (waitMs < Infinity)
        this.#cancelAlertTimer = after(waitMs, () => isReadOnly() || this.#raiseAlert())
    }
  }

  /** Logs failures 1, 2, 4, 8 and so on, because some jobs run several times per second. */
  #record(error: unknown, level: 'debug' | 'warn'): void {
    this.#error = truncated(errorText(error), jobLimits.errorChars)
    const failures = this.#failures
    if ((failures & (failures - 1)) === 0 || (level === 'warn' && this.#failingSince === null))
      this.#context?.logger[level]({ err: error, job: this.#spec.name, failures }, 'a background job failed')
  }

  #raiseAlert(): void {
    const { name, alertLevel = 'warning' } = this.#spec
    const message = msg`The background job "${name}" keeps failing: ${sentence(this.#error ?? verbatim(''))} Fix the cause; the node retries by itself.`
    this.#context?.alerts.raise(alertLevel, `job-failing:${name}`, message)
  }

  #reset(): void {
    this.#cancelAlertTimer()
    if (this.#error !== null) this.#context?.alerts.clear(`job-failing:${this.#spec.name}`)
    this.#error = null
    this.#failures = 0
    this.#failingSince = null
  }
}

const defaultBackoff = (everyMs: number): Backoff => ({
  firstMs: jobLimits.firstRetryMs,
  maxMs: Math.min(everyMs, jobLimits.maxRetryMs),
})
