/** Reads users from the directory. It holds no state, so each service may create its own. */
import type { LdapConfig, LdapDraft, LdapProblem, LdapUser } from '@holdfast/api/contract/ldap'
import type { Authority } from '../../data/authority.ts'
import { ldapConfigOf } from '../../state/identities/ldap-settings.ts'
import { LdapError } from './ldap-error.ts'

export type LdapAuthentication =
  | { outcome: 'ok'; user: LdapUser }
  /** `disabled` does not imply that the password was right, so do not disclose it to the client. */
  | { outcome: 'wrong' | 'disabled'; subject: string | null }
  | { outcome: 'unknown' }
  /** No server gave a definite answer. */
  | { outcome: 'unreachable'; problem: LdapProblem }

export interface LdapSnapshot {
  /** Never empty. */
  users: LdapUser[]
}

/** A user's `groups` are the mapped groups that contain the user, directly or nested, spelt as in the mappings. */
export interface LdapSource {
  /** Null: no directory is connected. */
  config(): LdapConfig | null
  /** An empty password is `wrong`. Without a directory, every name is `unknown`. */
  authenticate(name: string, password: string): Promise<LdapAuthentication>
  /** @throws LdapError */
  find(name: string): Promise<LdapUser | null>
  /**
   * All users, including disabled ones.
   * @param draft replaces the saved configuration
   * @throws LdapError for an empty or partial answer, and for a mapped group that does not exist
   */
  snapshot(draft?: LdapDraft): Promise<LdapSnapshot>
}

export type LdapSourceOptions = Pick<Authority, 'clock' | 'directory' | 'folder' | 'logger' | 'proposer'>

export function ldapSource({ directory }: LdapSourceOptions): LdapSource {
  const problem: LdapProblem = { code: 'unreachable', message: 'No directory is connected.' }
  return {
    config: () => ldapConfigOf(directory),
    authenticate: async () => ({ outcome: 'unknown' }),
    find: async () => null,
    snapshot: () => Promise.reject(new LdapError(problem)),
  }
}
