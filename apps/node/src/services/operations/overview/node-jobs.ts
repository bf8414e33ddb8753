import { type JobStatus, type NodeJob, nodeJobSchema } from '@holdfast/api/contract/jobs'
import { nodeCall, noInput } from '../../../data/calls/definition.ts'
import type { NodeCalls } from '../../../data/calls/node-calls.ts'
import type { Part } from '../../../data/part.ts'
import type { LinkPeers } from '../../../log/link-peers.ts'
import { Job } from '../../../platform/jobs/job.ts'
import type { JobRunner } from '../../../platform/jobs/job-runner.ts'

export const jobsKind = 'jobs'
const reportMs = 2000
const listCall = nodeCall('jobs.list', noInput, nodeJobSchema.array())

/** The jobs of all processes of this node. */
export class NodeJobs {
  /** The latest report of each connected worker process. */
  readonly workers = new Map<string, JobStatus[]>()
  readonly #runner: JobRunner

  constructor(runner: JobRunner) {
    this.#runner = runner
  }

  list(): NodeJob[] {
    return [[null, this.#runner.list()] as const, ...this.workers]
      .flatMap(([worker, jobs]) => jobs.map((job) => ({ ...job, worker })))
      .sort(
        (a, b) => Number(a.error === null) - Number(b.error === null) || a.name.localeCompare(b.name, 'en'),
      )
  }
}

export function nodeJobsPart({ nodeCalls, nodeJobs }: { nodeCalls: NodeCalls; nodeJobs: NodeJobs }): Part {
  const list = nodeCalls.handle(listCall, () => nodeJobs.list())
  return { name: 'node jobs', api: { nodeJobs: { list: ({ node }) => list(node, {}) } } }
}

/** Sends a worker process's jobs to the main process. */
export function jobReporter(main: Pick<LinkPeers, 'send'>, runner: JobRunner): Part {
  const run = () => main.send(jobsKind, runner.list())
  return {
    name: 'job report',
    jobs: [new Job({ name: 'job-report', everyMs: reportMs, runsAtStart: true, run })],
  }
}
