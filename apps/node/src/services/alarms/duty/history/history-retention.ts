import { prepared } from '@holdfast/db'
import type Database from 'better-sqlite3'
import type { Proposer } from '../../../../log/proposer.ts'
import { Job } from '../../../../platform/jobs/job.ts'
import { certainTime } from '../../../../state/agreed-time.ts'
import { systemActor } from '../../../../state/commands.ts'
import type { Directory } from '../../../../state/directory.ts'
import { storedRoles } from '../../../../state/duty/admit.ts'
import { historyStart } from './duty-history.ts'

interface Options {
  directory: Directory
  db: Database.Database
  proposer: Pick<Proposer, 'propose'>
}

/** Deletes expired periods. Like the retention of messages, it goes by the time that most nodes are certain of. */
export function historyRetentionJob({ directory, db, proposer }: Options): Job {
  const run = async () => {
    const now = certainTime(directory)
    if (now === null) return
    for (const { id, channel } of storedRoles(directory)) {
      const before = historyStart(directory.channels.get(channel), now)
      if (prepared(db, 'SELECT 1 FROM duty_period WHERE roleId = ? AND endedAt <= ?').get(id, before))
        await proposer.propose('duty.expire', systemActor, { role: id, before })
    }
  }
  return new Job({ name: 'duty-history', everyMs: 3_600_000, leaderOnly: true, runsAtStart: true, run })
}
