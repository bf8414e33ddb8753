/** The bind password is sealed with the key of one-time codes, which core nodes can open and edge nodes cannot. */
import { HoldfastError } from '@holdfast/api/contract/errors'
import { keepsBindPassword, type LdapDraft } from '@holdfast/api/contract/ldap'
import type { Authority } from '../../../data/authority.ts'
import { randomToken } from '../../../platform/random.ts'
import { keptAuthorities } from '../../../trust/files.ts'
import { FactorKey } from '../factors/factor-key.ts'
import { ldapError } from './ldap-error.ts'
import type { LdapCredentials } from './session.ts'

type Options = Pick<Authority, 'directory' | 'folder' | 'proposer'>

export class BindPassword {
  readonly #directory: Options['directory']
  readonly #key: FactorKey

  constructor({ directory, folder, proposer }: Options) {
    const authorities = () => keptAuthorities(folder.path)
    this.#directory = directory
    this.#key = new FactorKey({ directory, proposer, authorities, random: randomToken })
  }

  seal(password: string): Promise<string> {
    return this.#key.seal(password, 'ldap.config')
  }

  /**
   * Completes a draft with the saved configuration and password.
   * @throws HoldfastError if nothing is saved, or the saved password is for another server or account
   */
  credentials(draft: { [Key in keyof LdapDraft]?: LdapDraft[Key] | undefined } = {}): LdapCredentials {
    const stored = this.#directory.settings.get('ldap.config')
    const config = draft.config ?? stored?.config
    if (config === undefined) throw new HoldfastError('not-found', 'No directory is connected.')
    if (draft.bindPassword !== undefined) return { config, bindPassword: draft.bindPassword }
    if (stored === null || !keepsBindPassword(stored.config, config))
      throw new HoldfastError(
        'bad-request',
        'bindPassword: enter the password for these servers, CA and bind DN',
      )
    try {
      return { config, bindPassword: this.#key.unseal(stored.sealedPassword, 'ldap.config') }
    } catch {
      throw ldapError('bind', 'This node cannot decrypt the saved bind password. Enter it again.')
    }
  }
}
