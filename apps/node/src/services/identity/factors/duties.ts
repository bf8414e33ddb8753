import type { Listeners } from '../../../data/changes.ts'
import type { Proposer } from '../../../log/proposer.ts'
import type { Clock } from '../../../platform/clock.ts'
import type { Logger } from '../../../platform/logger.ts'
import { isFactorTimeRight, maxAsked } from '../../../state/apply/factors.ts'
import { systemActor } from '../../../state/commands.ts'
import type { Directory } from '../../../state/directory.ts'
import type { FactorsService } from './factors.ts'

/** Changes within this time are looked at together: a list of people may come in. */
const gatherMs = 200
/** Another look for what could not be stored, or was due while no node led. */
const lookEveryMs = 60_000

/**
 * Notes since when somebody lacks the second factor that is asked of them, and when their time for it is over. It looks when a
 * rule, a role, a group or a factor changes, and every minute. So does the key that seals factors follow the facility's authority.
 */
export class FactorDuties {
  readonly name = 'factor-duties'
  readonly service = 'auth'
  readonly hears = { certificates: () => this.lookSoon() }
  readonly committed: Listeners = {
    person: () => this.lookSoon(),
    group: () => this.lookSoon(),
    setting: () => this.lookSoon(),
  }
  private readonly o: {
    directory: Directory
    proposer: Proposer
    clock: Pick<Clock, 'now'>
    factors: Pick<FactorsService, 'followAuthority'>
    logger: Logger
    /** Whether this node does what one node does for all. */
    leads: () => boolean
  }
  private timer: NodeJS.Timeout | null = null
  private soon: NodeJS.Timeout | null = null

  constructor(options: FactorDuties['o']) {
    this.o = options
  }

  start(): void {
    this.timer = setInterval(() => this.lookSoon(), lookEveryMs)
    // In a process of its own it learns of new certificates by being restarted.
    this.lookSoon()
  }

  stop(): void {
    if (this.timer) clearInterval(this.timer)
    if (this.soon) clearTimeout(this.soon)
  }

  lookSoon(): void {
    this.soon ??= setTimeout(() => {
      this.soon = null
      void this.look()
    }, gatherMs).unref()
  }

  /** What is noted is a change itself, by which the rest gets its turn. */
  async look(): Promise<void> {
    const { directory, proposer, clock, logger, leads, factors } = this.o
    if (!leads()) return
    await factors.followAuthority().catch((error: unknown) => {
      logger.debug(
        { err: error },
        'the second-factor key could not be re-encrypted for the new CA; retrying later',
      )
    })
    const people = [...directory.people.values()]
      .filter((person) => !isFactorTimeRight(directory, person, clock.now()))
      .slice(0, maxAsked)
      .map(({ id }) => id)
    if (people.length === 0) return
    try {
      await proposer.propose('factor.ask', systemActor, { people })
    } catch (error) {
      logger.debug({ err: error }, 'second-factor enrolment could not be requested; retrying later')
    }
  }
}
