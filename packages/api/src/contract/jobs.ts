import * as z from 'zod'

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
