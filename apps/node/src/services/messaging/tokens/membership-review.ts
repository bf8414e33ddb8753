import type Database from 'better-sqlite3'
import type { Part } from '../../../data/part.ts'
import type { Proposer } from '../../../log/proposer.ts'
import { Job } from '../../../platform/jobs/job.ts'
import { systemActor } from '../../../state/commands.ts'
import type { Directory } from '../../../state/directory.ts'
import { type History, membershipsFromRoles, programsWithoutList } from '../../../state/membership-origins.ts'

const checkMs = 5000

interface Options {
  directory: Directory
  db: Database.Database
  proposer: Pick<Proposer, 'propose'>
}

/** Proposes `channel.reviewMemberships` as soon as all core nodes know it, if the facility has memberships of an earlier release. */
export function membershipReviewPart({ directory, db, proposer }: Options): Part {
  const history: History = {
    directory,
    all: <T>(sql: string, ...args: unknown[]) => db.prepare(sql).all(...args) as T[],
  }
  let isDone = false
  const run = async () => {
    if (isDone || directory.settings.has('membership-review')) return
    if (programsWithoutList(directory).length > 0 || membershipsFromRoles(history).length > 0)
      await proposer.propose('channel.reviewMemberships', systemActor, {})
    isDone = true
  }
  const job = new Job({
    name: 'membership-review',
    everyMs: checkMs,
    leaderOnly: true,
    runsAtStart: true,
    run,
  })
  return { name: 'membership-review', jobs: [job], committed: { node: () => job.wake() } }
}
