import type { EtcdLog } from '../log/etcd/etcd-log.ts'
import { noChanges } from '../log/settle.ts'
import { Job, type JobSpec } from '../platform/jobs/job.ts'

/** A job that calls etcd. While the member is read-only, its failures count as the outage, which has its own alert. */
export const quorumJob = (log: Pick<EtcdLog, 'reason'>, spec: JobSpec): Job =>
  new Job({
    ...spec,
    run: async (signal) => {
      try {
        await spec.run(signal)
      } catch (error) {
        throw log.reason === null ? error : noChanges(log.reason)
      }
    },
  })
