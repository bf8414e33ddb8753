/** The outcome of the directory sync is a replicated setting, so that a new leader keeps the schedule and the alerts. */

import {
  type LdapSyncCounts,
  type LdapSyncHold,
  ldapSyncChangeKinds,
  ldapSyncHold,
} from '@holdfast/api/contract/ldap-sync'
import type { NodeText } from '@holdfast/api/contract/node-text'
import { optionalNodeText } from '@holdfast/api/contract/node-text-schema'
import * as z from 'zod'

const counts = z.record(z.enum(ldapSyncChangeKinds), z.int())

export const ldapSyncSchema = z.object({
  /** The end of the last attempt, whatever its outcome. */
  attemptedAt: z.number().nullable(),
  last: z.object({ at: z.number(), durationMs: z.number(), directoryUsers: z.int(), counts }).nullable(),
  hold: ldapSyncHold.extend({ since: z.number() }).nullable(),
  failure: z
    .object({ message: z.string(), text: optionalNodeText, since: z.number(), count: z.int() })
    .nullable(),
})
export type LdapSyncState = z.infer<typeof ldapSyncSchema>

export type LdapSyncAttempt =
  | {
      outcome: 'applied'
      durationMs: number
      directoryUsers: number
      counts: LdapSyncCounts
      /** An owner confirmed a held sync. */
      isConfirmed: boolean
    }
  | { outcome: 'held'; hold: LdapSyncHold }
  | { outcome: 'failed'; message: string; text?: NodeText | undefined }

export const neverSynced: LdapSyncState = { attemptedAt: null, last: null, hold: null, failure: null }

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
      const { message, text } = attempt
      return {
        ...state,
        attemptedAt: at,
        failure: { message, ...(text && { text }), since, count: count + 1 },
      }
    }
  }
}
