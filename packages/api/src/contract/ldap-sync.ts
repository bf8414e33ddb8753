/** The sync of accounts with the LDAP directory. */
import * as z from 'zod'
import type { Caller } from './calls.ts'
import { identityLimits } from './identities.ts'
import { ldapDraft } from './ldap.ts'
import { idSchema } from './names.ts'
import { msg, type NodeText } from './node-text.ts'
import type { Role } from './policy-rule.ts'

export const ldapSyncLimits = {
  /** A sync that would suspend more than this share of the active directory accounts is held. */
  guardPercent: 10,
  /** Changes of each kind that a report lists by name. */
  listedChanges: 200,
  /** Emptied groups that an alert names. */
  namedGroups: 10,
  /** Accounts that one call reconnects. */
  reconnectAccounts: 250,
  /** Consecutive failures before the alert. */
  alertAfterFailures: 3,
} as const

export const ldapSyncAlerts = { held: 'directory-sync-held', failing: 'directory-sync-failing' } as const

export const ldapSyncChangeKinds = ['create', 'update', 'suspend', 'reactivate', 'skip'] as const
export type LdapSyncChangeKind = (typeof ldapSyncChangeKinds)[number]
export type LdapSyncCounts = Record<LdapSyncChangeKind, number>

/** The change to one account. `skip` is a directory user whom the sync cannot create or change. */
export interface LdapSyncChange {
  kind: LdapSyncChangeKind
  /** The account's name; the directory's name for `skip`. */
  name: string
  displayName: string
  /** Only for `suspend`. */
  cause?: 'disabled' | 'removed'
  /** Only for `skip`: the reason and the remedy. */
  problem?: string
  /** The new sign-in name, after a rename in the directory. */
  loginName?: string
  previousDisplayName?: string
  /** `from` is null for a new account. */
  role?: { from: Role | null; to: Role }
  /** Names of groups. */
  addedGroups?: string[]
  removedGroups?: string[]
}

/** A sync that waits for an owner's confirmation. */
export const ldapSyncHold = z.object({
  suspensions: z.number(),
  /** Active directory accounts before the sync. */
  accounts: z.number(),
  /** Mapped groups that would lose all their active directory accounts, sorted by name. Absent: none. */
  emptiedGroups: z.array(z.object({ id: z.string(), name: z.string(), members: z.number() })).optional(),
  /** Accounts whose users the directory has under a new ID. Absent: none. */
  reconnectable: z.number().optional(),
  /** Identifies the accounts to suspend and the groups to empty. Pass it to `run` as `confirm`. */
  confirmation: z.string(),
})
export type LdapSyncHold = z.infer<typeof ldapSyncHold>

/** A single suspension is never held: at a site with fewer than 10 accounts, every departure would otherwise wait for an owner. */
export const isLargeSuspension = ({
  suspensions,
  accounts,
}: Pick<LdapSyncHold, 'suspensions' | 'accounts'>): boolean =>
  suspensions > 1 && suspensions * 100 > accounts * ldapSyncLimits.guardPercent

/** Completes "The sync would …". */
export function holdReason(hold: LdapSyncHold): NodeText {
  const { suspensions, accounts, emptiedGroups = [] } = hold
  const names = emptiedGroups.slice(0, ldapSyncLimits.namedGroups).map(({ name }) => name)
  const more = emptiedGroups.length - names.length
  const list = more > 0 ? msg`${names.join(', ')} and ${more} more` : names.join(', ')
  const suspend = msg`suspend ${suspensions} of ${accounts} directory accounts, which is more than ${ldapSyncLimits.guardPercent} %`
  const remove =
    names.length === 1
      ? msg`remove all directory accounts from the group ${list}`
      : msg`remove all directory accounts from the groups ${list}`
  if (names.length === 0) return suspend
  return isLargeSuspension(hold) ? msg`${suspend}, and ${remove}` : remove
}

export interface LdapSyncPreview {
  /** Users that the directory returned, including disabled ones. */
  directoryUsers: number
  counts: LdapSyncCounts
  /** At most `listedChanges` of each kind, sorted by kind and name. */
  changes: LdapSyncChange[]
  /** In the order of the mappings: the enabled directory users that each one matches. */
  mappings: { external: string; users: number }[]
  /** Null: the sync needs no confirmation. */
  hold: LdapSyncHold | null
}

export interface LdapSyncReport extends LdapSyncPreview {
  /** `held`: nothing was changed. */
  outcome: 'applied' | 'held'
  durationMs: number
}

export interface LdapSyncStatus {
  /** False: no directory is set up. */
  isConfigured: boolean
  isRunning: boolean
  /** Active accounts that are linked to the directory. */
  accounts: number
  /** The last sync that was applied. */
  last: { at: number; durationMs: number; directoryUsers: number; counts: LdapSyncCounts } | null
  /** Null: no sync is scheduled. */
  nextAt: number | null
  hold: (LdapSyncHold & { since: number }) | null
  /** Null once the directory answers completely again. */
  failure: { message: string; text?: NodeText | undefined; since: number; count: number } | null
}

/** Without `config`, the saved configuration is used. */
export const ldapSyncPreview = ldapDraft.partial()
export type LdapSyncPreviewInput = z.infer<typeof ldapSyncPreview>

export const ldapSyncRun = z.object({
  /** The `confirmation` of a hold. The sync is held again if the accounts to suspend or the groups to empty have changed. */
  confirm: z
    .string()
    .regex(/^[\da-f]{12}$/, 'must be the 12-character code that the preview shows')
    .optional(),
})
export type LdapSyncRun = z.infer<typeof ldapSyncRun>

/** An account whose ID the directory no longer has, and the unlinked directory user who has its login name. */
export interface LdapReconnection {
  personId: string
  personName: string
  personDisplayName: string
  isSuspended: boolean
  /** The user's ID, login name and display name in the directory. */
  subject: string
  name: string
  displayName: string
  /** False: the login name may have passed to another person, so the pair is not selected by default. */
  isSameDisplayName: boolean
}

export const ldapReconnect = z.object({
  /** Pairs from `reconnections` that the owner has reviewed. */
  accounts: z
    .array(z.object({ personId: idSchema, subject: z.string().min(1).max(identityLimits.subjectLength) }))
    .min(1)
    .max(ldapSyncLimits.reconnectAccounts),
})
export type LdapReconnect = z.infer<typeof ldapReconnect>

export interface LdapReconnectResult {
  reconnected: number
  /** Pairs that the directory or the accounts no longer match. */
  skipped: number
}

/** All but `status` throw if the directory's answer is missing, empty or partial. */
export interface LdapSyncApi {
  status(): Promise<LdapSyncStatus>
  /** Changes nothing. */
  preview(value: LdapSyncPreviewInput): Promise<LdapSyncPreview>
  run(value: LdapSyncRun, caller: Caller): Promise<LdapSyncReport>
  /** Changes nothing. Sorted by account name. */
  reconnections(): Promise<LdapReconnection[]>
  /** Changes only the accounts' directory IDs. The next sync reactivates those that a sync has suspended. */
  reconnect(value: LdapReconnect, caller: Caller): Promise<LdapReconnectResult>
}
