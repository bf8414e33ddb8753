import type { RecoverInput } from '@holdfast/api/contract/auth'
import type Database from 'better-sqlite3'
import type { Directory, PersonRecord } from '../../../../state/directory.ts'
import { hashRecoveryCode } from '../../../../trust/recovery-codes.ts'
import { activePerson } from '../active-person.ts'
import { wrongCredentials } from './wrong-credentials.ts'

export interface RecoveryCodeOptions {
  directory: Directory
  db: Database.Database
  /** Resolves when this node has caught up with the log. @throws HoldfastError `no-quorum` */
  requireNewest: () => Promise<void>
}

/** Checks a recovery code. The `auth.recover` command consumes it. */
export class RecoveryCodeMethod {
  readonly #o: RecoveryCodeOptions
  readonly #unused: Database.Statement

  constructor(options: RecoveryCodeOptions) {
    this.#o = options
    this.#unused = options.db
      .prepare('SELECT 1 FROM recovery_code WHERE personId = ? AND hash = ? AND usedAt IS NULL')
      .pluck()
  }

  /** @throws HoldfastError `wrong-credentials`, after the same work for known and unknown names */
  async identify({
    name,
    code,
  }: Pick<RecoverInput, 'name' | 'code'>): Promise<{ person: PersonRecord; codeHash: string }> {
    const codeHash = hashRecoveryCode(code)
    let person = this.#find(name, codeHash)
    if (person === undefined && codeHash !== null) {
      // The code may just have been created through another node, so catch up before rejecting it.
      await this.#o.requireNewest()
      person = this.#find(name, codeHash)
    }
    if (person === undefined || codeHash === null)
      throw wrongCredentials('The name or recovery code is wrong, or the code was already used.')
    return { person, codeHash }
  }

  #find(name: string, codeHash: string | null): PersonRecord | undefined {
    const person = activePerson(this.#o.directory, name)
    return this.#unused.get(person?.id ?? '', codeHash ?? '') === 1 ? person : undefined
  }
}
