import type { SnmpUser } from '@holdfast/api/contract/snmp-users'
import type { Proposer } from '../../../log/proposer.ts'
import type { Logger } from '../../../platform/logger.ts'
import { randomToken } from '../../../platform/random.ts'
import type { Directory } from '../../../state/directory.ts'
import type { StoredSnmpUser } from '../../../state/source-table.ts'
import { snmpUserOf } from '../../../state/sources.ts'
import { keptAuthorities } from '../../../trust/files.ts'
import { type SnmpCredentials, SnmpKeys } from '../../../trust/snmp-keys.ts'
import { snmpSealLabel } from '../../../upgrade/source-settings.ts'
import { FactorKey } from '../../identity/factors/factor-key.ts'

interface SnmpUsersOptions {
  folder: { readonly path: string }
  directory: Directory
  proposer: Proposer
  logger: Logger
}

/**
 * Encrypts and decrypts the passwords of SNMPv3 users. They cannot be hashed, because verifying a message needs the key. They
 * share the key of one-time codes, which every core node can open and which survives a change of the CA.
 */
export class SnmpUsers {
  readonly #o: SnmpUsersOptions
  readonly #key: FactorKey
  readonly #opened = new WeakMap<StoredSnmpUser, SnmpUser>()

  constructor(options: SnmpUsersOptions) {
    const { folder, directory, proposer } = options
    this.#o = options
    const authorities = () => keptAuthorities(folder.path)
    this.#key = new FactorKey({ directory, proposer, authorities, random: randomToken })
  }

  async seal(programId: string, user: SnmpUser): Promise<StoredSnmpUser> {
    return {
      view: { name: user.name, auth: user.auth.protocol, priv: user.priv?.protocol ?? null },
      sealed: await this.#key.seal(JSON.stringify(user), snmpSealLabel(programId)),
    }
  }

  /** The user for an edge node, which cannot decrypt the core's passwords. */
  forEdge(programId: string): SnmpCredentials | null {
    const user = this.of(programId)
    return user && SnmpKeys.withoutPasswords(user)
  }

  /** Returns the same object until the user changes. Null: the program has no user, or this node cannot decrypt it. */
  of(programId: string): SnmpUser | null {
    const stored = snmpUserOf(this.#o.directory, programId)
    if (stored === null) return null
    try {
      const user: SnmpUser =
        this.#opened.get(stored) ?? JSON.parse(this.#key.unseal(stored.sealed, snmpSealLabel(programId)))
      this.#opened.set(stored, user)
      return user
    } catch (error) {
      this.#o.logger.error({ err: error, program: programId }, 'an SNMPv3 user cannot be decrypted')
      return null
    }
  }
}
