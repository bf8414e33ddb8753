import type { JobStatus } from '@holdfast/api/contract/jobs'
import type { Job, JobContext } from './job.ts'

type JobRunnerOptions = Pick<JobContext, 'clock' | 'alerts' | 'logger'> & Partial<JobContext>

function systemTimer(ms: number, work: () => unknown): () => void {
  const timer = setTimeout(work, Math.ceil(ms)).unref()
  return () => clearTimeout(timer)
}

/** Runs and lists the jobs of one process. See DESIGN.md. */
export class JobRunner {
  readonly #context: JobContext
  readonly #jobs = new Set<Job>()

  constructor(options: JobRunnerOptions) {
    this.#context = { leads: () => false, isReadOnly: () => false, after: systemTimer, ...options }
  }

  start(jobs: readonly Job[] = []): void {
    for (const job of jobs) {
      this.#jobs.add(job)
      job.start(this.#context)
    }
  }

  /** Resolves when their current runs have ended. */
  async stop(jobs: readonly Job[] = []): Promise<void> {
    for (const job of jobs) this.#jobs.delete(job)
    await Promise.all(jobs.map((job) => job.stop()))
  }

  list(): JobStatus[] {
    return [...this.#jobs].map((job) => job.status()).sort((a, b) => a.name.localeCompare(b.name, 'en'))
  }
}
