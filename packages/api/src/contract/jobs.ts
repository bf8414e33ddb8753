import * as z from 'zod'
import type { NodeTarget } from './nodes.ts'

/** A background job of one node, since that node's start. */
export const jobStatusSchema = z.object({
  name: z.string(),
  /** Milliseconds since 1970; null before the first successful run. */
  lastSuccessAt: z.number().nullable(),
  /** The reason for the last failure; null after a successful run. */
  error: z.string().nullable(),
  /** Consecutive failed runs. */
  failures: z.number(),
  everyMs: z.number(),
  /** Only the leader runs the job, and this node does not lead. */
  isStandby: z.boolean(),
})
export type JobStatus = z.infer<typeof jobStatusSchema>

export const nodeJobSchema = jobStatusSchema.extend({
  /** The services of the worker process that runs the job, comma-separated; null for the main process. */
  worker: z.string().nullable(),
})
export type NodeJob = z.infer<typeof nodeJobSchema>

export function jobState({ error, isStandby, lastSuccessAt }: JobStatus) {
  if (error !== null) return 'failing'
  if (isStandby) return 'standby'
  return lastSuccessAt === null ? 'scheduled' : 'ok'
}

export interface NodeJobsApi {
  /** Failing jobs first, then by name. */
  list(input: NodeTarget): Promise<NodeJob[]>
}
