import type Database from 'better-sqlite3'
import type { Part } from '../../../data/part.ts'
import type { Proposer } from '../../../log/proposer.ts'
import { Job } from '../../../platform/jobs/job.ts'
import { commandTypes, systemActor } from '../../../state/commands.ts'
import type { Directory } from '../../../state/directory.ts'
import { coreSupports } from '../../../state/feature-gates.ts'
import type { History } from '../../../state/membership-origins.ts'
import { type Repair, type RepairName, repairs } from '../../../upgrade/repairs/repairs.ts'

const checkMs = 5000

interface Options {
  directory: Directory
  db: Database.Database
  proposer: Pick<Proposer, 'proposeEncoded'>
}

/** On the leader, proposes each repair that the stored data needs. */
export function repairsPart({ directory, db, proposer }: Options): Part {
  const history: History = {
    directory,
    all: <T>(sql: string, ...args: unknown[]) => db.prepare(sql).all(...args) as T[],
  }
  const once = (name: RepairName) => {
    const { feature, isDue }: Repair = repairs[name]
    // No command makes a repair due again, and a check may scan the audit log.
    let isDone = false
    const run = async () => {
      if (feature !== undefined && !coreSupports(directory, feature)) return
      if (!isDone && isDue(history))
        await proposer.proposeEncoded(
          JSON.stringify([commandTypes.control, name, systemActor, {}]),
          systemActor.id,
        )
      isDone = true
    }
    return { everyMs: checkMs, leaderOnly: true, runsAtStart: true, run } as const
  }
  return {
    name: 'repairs',
    jobs: [
      new Job({ name: 'built-in-programs', ...once('person.resumeBuiltIn') }),
      new Job({ name: 'erased-names', ...once('person.scrubErased') }),
      new Job({ name: 'membership-review', ...once('channel.reviewMemberships') }),
      new Job({ name: 'ownership-review', ...once('ownership.record') }),
    ],
  }
}
