import type { LoginInput } from '@holdfast/api/contract/auth'
import type { Caller } from '@holdfast/api/contract/calls'
import type Database from 'better-sqlite3'
import type { Proposer } from '../../../../log/proposer.ts'
import type { Logger } from '../../../../platform/logger.ts'
import { wrongPassword } from '../../../../state/apply/auth.ts'
import type { Directory, PersonRecord } from '../../../../state/directory.ts'
import type { Passwords, Rank } from '../../../../trust/passwords.ts'
import { activePerson } from '../active-person.ts'
import { wrongCredentials } from './wrong-credentials.ts'

export interface PasswordOptions {
  directory: Directory
  /** Password hashes are not part of the in-memory state. */
  db: Database.Database
  proposer: Proposer
  passwords: Pick<Passwords, 'hash' | 'verify' | 'needsRehash'>
  logger: Logger
  /** Resolves when this node has caught up with the log. @throws HoldfastError `no-quorum` */
  requireNewest: () => Promise<void>
}

interface PasswordMatch {
  person: PersonRecord
  /** The stored hash that matched, for detecting a concurrent password change. */
  hash: string
}

/** Checks a password against the stored hash. */
export class PasswordMethod {
  readonly #o: PasswordOptions
  readonly #hash: Database.Statement

  constructor(options: PasswordOptions) {
    this.#o = options
    this.#hash = options.db.prepare('SELECT passwordHash FROM person WHERE id = ?').pluck()
  }

  /**
   * @param queue the request's priority and fairness key in the hashing queue
   * @throws HoldfastError `wrong-credentials`, after the same work for known and unknown names
   */
  async identify(
    { name, password }: Pick<LoginInput, 'name' | 'password'>,
    queue: { rank: Rank; who: string },
  ): Promise<PasswordMatch> {
    const { directory, passwords, requireNewest } = this.#o
    const find = () => {
      const person = activePerson(directory, name)
      return { person, hash: person ? this.#hashOf(person.id) : null }
    }
    const first = find()
    if ((await passwords.verify(first.hash, password, queue)) && first.person && first.hash !== null)
      return { person: first.person, hash: first.hash }
    // The password may just have been set through another node, so catch up before rejecting it.
    await requireNewest()
    const { person, hash } = find()
    if (
      person === undefined ||
      hash === null ||
      hash === first.hash ||
      !(await passwords.verify(hash, password, queue))
    )
      throw wrongCredentials(wrongPassword)
    return { person, hash }
  }

  /** Checks the password of a signed-in user. @throws HoldfastError `wrong-credentials` */
  async confirm({ personId, name }: Caller, password: string): Promise<void> {
    if (!(await this.#o.passwords.verify(this.#hashOf(personId), password, { who: name })))
      throw wrongCredentials(wrongPassword)
  }

  isSet(personId: string): boolean {
    return this.#hashOf(personId) !== null
  }

  /** Upgrades a hash with outdated parameters. A failure leaves the new session open; the next sign-in retries. */
  async rehashIfOutdated(
    { person, hash }: PasswordMatch,
    password: string,
    { sessionId, mustChange }: { sessionId: string; mustChange: boolean },
  ): Promise<void> {
    const { passwords, proposer, logger } = this.#o
    // A rehash is stored as a password change, and must not count as the user choosing a new password.
    if (person.pastClosedAt !== null || mustChange || !passwords.needsRehash(hash)) return
    try {
      const passwordHash = await passwords.hash(password, person.name)
      // Do not restore the previous password if it was changed during hashing.
      if (this.#hashOf(person.id) !== hash) return
      await proposer.propose(
        'person.setPassword',
        { id: person.id, name: person.name, remote: '' },
        { id: person.id, passwordHash, mustChange: person.mustChange, keepSession: sessionId },
      )
    } catch (error) {
      logger.warn({ err: error, person: person.id }, 'a password could not be rehashed')
    }
  }

  #hashOf(personId: string): string | null {
    return (this.#hash.get(personId) as string | null | undefined) ?? null
  }
}
