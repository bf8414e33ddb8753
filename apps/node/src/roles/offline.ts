import { type Authority, localLog, makeAuthority } from '../data/authority.ts'
import type { DataFolder } from '../data/data-folder.ts'
import { makeHost } from '../data/host.ts'
import { Parts } from '../data/part.ts'
import type { MachineClock } from '../platform/clock.ts'
import { JobRunner } from '../platform/jobs/job-runner.ts'
import type { Logger } from '../platform/logger.ts'
import { AuditFiles } from '../services/audit/audit-files.ts'
import { Role } from './role.ts'

/**
 * Works on a node that is not serving: to set it up from the command line, to restore a backup, to write the demo's history.
 * Closes the folder at the end.
 */
export async function workOffline<T>(
  folder: DataFolder,
  { logger, clock }: { logger: Logger; clock?: MachineClock },
  work: (core: Authority) => Promise<T>,
): Promise<T> {
  const host = makeHost(folder, logger, clock)
  const core = makeAuthority(host, localLog(host))
  const parts = new Parts(new JobRunner(host))
  parts.use([new AuditFiles(core)])
  const role = new Role(core, parts)
  try {
    await role.start()
    return await work(core)
  } finally {
    await role.stop()
  }
}
