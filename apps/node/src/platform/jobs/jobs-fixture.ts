import { setImmediate } from 'node:timers/promises'
import { Alerts } from '../alerts.ts'
import type { Clock } from '../clock.ts'
import { createLogger } from '../logger.ts'
import type { Job, JobContext } from './job.ts'
import { JobRunner } from './job-runner.ts'

/** A clock with timers that moves only when a test advances it. */
export class JobClock implements Clock {
  /** The wall clock at monotonic time 0; change it to simulate a clock step. */
  epochMs = Date.UTC(2027, 0, 1)
  #elapsedMs = 0
  readonly #timers = new Set<{ dueAt: number; work: () => unknown }>()

  readonly now = (): number => this.epochMs + this.#elapsedMs
  readonly monotonic = (): number => this.#elapsedMs
  readonly uptime = this.monotonic

  readonly after: JobContext['after'] = (ms, work) => {
    const timer = { dueAt: this.#elapsedMs + ms, work }
    this.#timers.add(timer)
    return () => void this.#timers.delete(timer)
  }

  /**
   * Fires the timers that become due, in order.
   * @param awaitRuns false for a test in which a run is blocked
   */
  async advance(ms: number, { awaitRuns = true } = {}): Promise<void> {
    const until = this.#elapsedMs + ms
    for (;;) {
      const [next] = [...this.#timers].sort((a, b) => a.dueAt - b.dueAt)
      if (next === undefined || next.dueAt > until) break
      this.#timers.delete(next)
      this.#elapsedMs = next.dueAt
      const run = next.work()
      await (awaitRuns ? run : setImmediate())
    }
    this.#elapsedMs = until
  }
}

type TestContext = Partial<
  Pick<JobContext, 'leads' | 'isReadOnly' | 'logger'> & { clock: JobClock; alerts: Alerts }
>

/** Starts a part's jobs on a test clock, by default as the leader. */
export function startJobs({ jobs }: { jobs?: readonly Job[] }, context: TestContext = {}) {
  const { clock = new JobClock(), alerts = new Alerts(clock), leads = () => true } = context
  const { logger = createLogger({ level: 'silent' }) } = context
  const runner = new JobRunner({ ...context, clock, alerts, logger, leads, after: clock.after })
  runner.start(jobs)
  return { runner, clock, alerts, stop: () => runner.stop(jobs) }
}
