import type { Listeners } from '../../../data/changes.ts'
import type { Proposer } from '../../../log/proposer.ts'
import type { Clock } from '../../../platform/clock.ts'
import { Job } from '../../../platform/jobs/job.ts'
import { isFactorTimeRight, maxAsked } from '../../../state/apply/factors.ts'
import { systemActor } from '../../../state/commands.ts'
import type { Directory } from '../../../state/directory.ts'
import { facilitySettings } from '../../../state/facility-settings.ts'
import type { FactorsService } from './factors.ts'

/** Changes within this time are looked at together: a list of people may come in. */
const gatherMs = 200
/** Another look for what could not be stored, or was due while no node led. */
const lookEveryMs = 60_000
/** A worker process learns of new certificates by being restarted. */
const schedule = { everyMs: lookEveryMs, leaderOnly: true, runsAtStart: true } as const

/**
 * Notes since when somebody lacks the second factor that is asked of them, and when their time for it is over. It looks when a
 * rule, a role, a group or a factor changes, and every minute. So does the key that seals factors follow the facility's authority.
 */
export class FactorDuties {
  readonly name = 'factor-duties'
  readonly service = 'auth'
  readonly hears = { certificates: () => this.lookSoon() }
  readonly committed: Listeners = {
    person: (ids) => {
      const { directory, clock } = this.o
      const people = ids.flatMap((id) => directory.people.get(id) ?? [])
      if (people.some((person) => !isFactorTimeRight(directory, person, clock.now()))) this.lookSoon()
    },
    group: (ids) => {
      const { factorRules } = facilitySettings(this.o.directory)
      if (ids.some((id) => Object.hasOwn(factorRules, id))) this.lookSoon()
    },
    setting: () => this.lookSoon(),
  }
  private readonly o: {
    directory: Directory
    proposer: Proposer
    clock: Pick<Clock, 'now'>
    factors: Pick<FactorsService, 'followAuthority'>
  }
  readonly jobs = [
    new Job({ name: 'mfa-enrolment', ...schedule, run: () => this.look() }),
    new Job({ name: 'mfa-key', ...schedule, run: () => this.o.factors.followAuthority() }),
  ]

  constructor(options: FactorDuties['o']) {
    this.o = options
  }

  lookSoon(): void {
    for (const job of this.jobs) job.wake(gatherMs)
  }

  async look(): Promise<void> {
    const { directory, proposer, clock } = this.o
    const people = [...directory.people.values()]
      .filter((person) => !isFactorTimeRight(directory, person, clock.now()))
      .slice(0, maxAsked)
      .map(({ id }) => id)
    if (people.length > 0) await proposer.propose('factor.ask', systemActor, { people })
    if (people.length === maxAsked) this.lookSoon()
  }
}
