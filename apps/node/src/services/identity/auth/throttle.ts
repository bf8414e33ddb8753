import type Database from 'better-sqlite3'
import type { Proposer } from '../../../log/proposer.ts'
import { isWithoutMajority } from '../../../log/settle.ts'
import type { Logger } from '../../../platform/logger.ts'
import type { DeviceRecord, Directory } from '../../../state/directory.ts'
import { hashToken } from '../../../trust/tokens.ts'
import { activePerson } from './active-person.ts'
import { type Attempt, type Attempts, isWrong } from './attempts.ts'
import { LateRefusals } from './late-refusals.ts'

export interface ThrottleOptions {
  directory: Directory
  db: Database.Database
  proposer: Proposer
  attempts: Attempts
  logger: Logger
  /** An edge node writes failures to its own log instead of the audit log. */
  isEdge: boolean
  /** Delays a refusal; by default on the system's timers. */
  sleep?: (ms: number) => Promise<void>
}

/** Runs credential checks under the rate limits, and audits each one that throws `wrong-credentials`. */
export class Throttle {
  readonly #o: ThrottleOptions
  readonly #browser: Database.Statement
  readonly #lateRefusals: LateRefusals

  constructor(options: ThrottleOptions) {
    this.#o = options
    this.#lateRefusals = new LateRefusals(options.sleep)
    this.#browser = options.db.prepare('SELECT 1 FROM browser WHERE personId = ? AND hash = ?').pluck()
  }

  /** The device or browser from which this user has signed in before, or null for an unknown client. */
  knownSource(
    name: string,
    { browser, device }: { browser: string | undefined; device: DeviceRecord | undefined },
  ): string | null {
    const person = activePerson(this.#o.directory, name)
    if (person === undefined) return null
    if (device && device.personId === person.id && device.status !== 'revoked') return device.id
    if (browser === undefined) return null
    const hash = hashToken(browser)
    return this.#browser.get(person.id, hash) === 1 ? hash : null
  }

  /** Checks a guessable credential, such as a password. Failures count towards the lockout. */
  guessable<T>(attempt: Attempt, check: () => Promise<T>): Promise<T> {
    return this.#lateRefusals.of(() =>
      this.#o.attempts.judge(attempt, async () => {
        try {
          return await check()
        } catch (error) {
          if (isWrong(error)) await this.#auditFailure(attempt)
          throw error
        }
      }),
    )
  }

  /** Checks an unguessable credential, such as a passkey. No lockout applies; only failures are rate-limited. */
  unguessable<T>(attempt: Omit<Attempt, 'known'>, check: () => Promise<T>): Promise<T> {
    return this.#lateRefusals.of(async () => {
      try {
        return await check()
      } catch (error) {
        if (isWrong(error)) {
          this.#o.attempts.noteWrongCode(attempt.remote)
          await this.#auditFailure(attempt)
        }
        throw error
      }
    })
  }

  /** Rate-limits the lookup of the account that a name refers to. It neither counts nor resets failures. */
  lookup<T>(remote: string, find: () => Promise<T>): Promise<T> {
    return this.#lateRefusals.of(async () => {
      this.#o.attempts.noteLookup(remote)
      return await find()
    })
  }

  async #auditFailure({ name, remote }: Omit<Attempt, 'known'>): Promise<void> {
    const { proposer, directory, attempts, logger, isEdge } = this.#o
    const person = activePerson(directory, name)
    // An unknown name is not recorded, because it may be a password typed into the wrong field.
    const known = person?.name ?? ''
    if (isEdge)
      return logger.warn({ name: known, remote }, 'offline sign-in refused: the cached password differs')
    try {
      await proposer.propose(
        'login.failed',
        { id: 'anonymous', name: known, remote },
        {
          name: known,
          personId: person?.id ?? null,
          count: 1,
          waitMs: attempts.waitMs(name),
        },
      )
    } catch (error) {
      // Without a quorum the attempt still counts towards the rate limits.
      if (!isWithoutMajority(error)) throw error
      logger.warn({ name: known, remote }, 'a failed sign-in could not be audited: no quorum')
    }
  }
}
