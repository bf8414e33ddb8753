/** The outcome of the directory sync is a replicated setting, so that a new leader keeps the schedule and the alerts. */
import type { LdapSyncCounts, LdapSyncHold, LdapSyncStatus } from '@holdfast/api/contract/ldap-sync'
import type { Directory } from '../directory.ts'

export const ldapSyncKey = 'ldap.sync'

export interface LdapSyncState extends Pick<LdapSyncStatus, 'last' | 'hold' | 'failure'> {
  /** The end of the last attempt, whatever its outcome. */
  attemptedAt: number | null
}

export type LdapSyncAttempt =
  | {
      outcome: 'applied'
      durationMs: number
      directoryUsers: number
      counts: LdapSyncCounts
      /** An owner confirmed more suspensions than the guard allows. */
      isConfirmed: boolean
    }
  | { outcome: 'held'; hold: LdapSyncHold }
  | { outcome: 'failed'; message: string }

export const neverSynced: LdapSyncState = { attemptedAt: null, last: null, hold: null, failure: null }

export const ldapSyncStateOf = (directory: Pick<Directory, 'setting'>): LdapSyncState =>
  directory.setting<LdapSyncState>(ldapSyncKey, neverSynced)

export function afterAttempt(state: LdapSyncState, attempt: LdapSyncAttempt, at: number): LdapSyncState {
  switch (attempt.outcome) {
    case 'applied': {
      const { durationMs, directoryUsers, counts } = attempt
      return { attemptedAt: at, last: { at, durationMs, directoryUsers, counts }, hold: null, failure: null }
    }
    case 'held':
      return {
        ...state,
        attemptedAt: at,
        hold: { ...attempt.hold, since: state.hold?.since ?? at },
        failure: null,
      }
    case 'failed': {
      const { since = at, count = 0 } = state.failure ?? {}
      return { ...state, attemptedAt: at, failure: { message: attempt.message, since, count: count + 1 } }
    }
  }
}
