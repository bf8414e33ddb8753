/** The connection to an LDAP directory or Active Directory. */
import * as z from 'zod'
import type { Caller } from './calls.ts'
import { type ExternalUser, providerMappings } from './identities.ts'
import type { NodeText } from './node-text.ts'
import { pushCaSchema } from './tokens.ts'

export const ldapKinds = ['active-directory', 'openldap'] as const
export type LdapKind = (typeof ldapKinds)[number]

export const maxLdapUrls = 3
export const maxLdapGroupResults = 50
export const maxBindPasswordLength = 1024

/** The usual filters and attribute names of each kind of directory. */
export const ldapPresets = {
  'active-directory': {
    userFilter: '(&(objectCategory=person)(objectClass=user))',
    idAttribute: 'objectGUID',
    nameAttribute: 'sAMAccountName',
    displayNameAttribute: 'displayName',
    groupFilter: '(objectClass=group)',
    memberAttribute: 'member',
  },
  openldap: {
    userFilter: '(objectClass=inetOrgPerson)',
    idAttribute: 'entryUUID',
    nameAttribute: 'uid',
    displayNameAttribute: 'cn',
    groupFilter: '(objectClass=groupOfNames)',
    memberAttribute: 'member',
  },
} as const satisfies Record<LdapKind, object>

export const ldapDefaults = { offlineHours: 72, syncMinutes: 60, createAccounts: false } as const

/** `ldaps://` uses TLS from the start and `ldap://` uses StartTLS. No connection is in clear text. */
export const ldapUrl = z
  .string()
  .trim()
  .max(300)
  .refine(
    (url) =>
      /^ldaps?:\/\/([a-z\d][a-z\d._-]*|\[[\da-f:.]+\])(:[1-9]\d*)?\/?$/i.test(url) && URL.canParse(url),
    'must be ldaps://HOST[:PORT], or ldap://HOST[:PORT] for StartTLS',
  )

const text = z.string().trim().min(1, 'is required').max(1024)
const dn = text.regex(/^[a-z\d.-]+\s*=.+$/i, 'must be a distinguished name, such as dc=example,dc=org')
const filter = text.regex(/^\(.+\)$/, 'must be an LDAP filter in parentheses, such as (objectClass=person)')
const attribute = text.max(64).regex(/^[a-z][a-z\d-]*$/i, 'must be an attribute name')

export const ldapConfig = z.object({
  /** Active Directory has primary groups, and returns large groups in ranges. */
  kind: z.enum(ldapKinds),
  /** Replicas of one directory, tried in order. */
  urls: z.array(ldapUrl).min(1).max(maxLdapUrls),
  /** PEM certificates of the only CAs to trust; null: the public and system CAs. */
  ca: pushCaSchema.nullable().default(null),
  /** The read-only service account. Active Directory also accepts `name@domain`. */
  bindDn: text,
  userBase: dn,
  /** Only matching entries can sign in. */
  userFilter: filter,
  /** Identifies a user across renames. */
  idAttribute: attribute,
  /** The name that users enter to sign in. */
  nameAttribute: attribute,
  displayNameAttribute: attribute,
  /** Contains the mapped groups and the groups nested in them; null: the user base. */
  groupBase: dn.nullable().default(null),
  groupFilter: filter,
  /** Holds the members' DNs; `memberUid` holds their sign-in names. */
  memberAttribute: attribute,
  /** `external` is a group's DN. */
  mappings: providerMappings.default([]),
  /** How long the last successful sign-in counts while the directory is unreachable; 0: never. */
  offlineHours: z.int().min(0).max(8760).default(ldapDefaults.offlineHours),
  /** Interval of the scheduled sync; 0: only on request. */
  syncMinutes: z.int().min(0).max(10_080).default(ldapDefaults.syncMinutes),
  /** Whether the sync creates accounts before their first sign-in. */
  createAccounts: z.boolean().default(ldapDefaults.createAccounts),
})
export type LdapConfig = z.infer<typeof ldapConfig>

/** A configuration that need not be saved. */
export const ldapDraft = z.object({
  config: ldapConfig,
  /** Default: the saved password, if `keepsBindPassword` allows it. */
  bindPassword: z.string().min(1, 'must not be empty').max(maxBindPasswordLength).optional(),
})
export type LdapDraft = z.infer<typeof ldapDraft>

type BindTarget = Pick<LdapConfig, 'urls' | 'ca' | 'bindDn'>

/** The saved bind password goes only to the servers, CA and account for which it was entered. */
export const keepsBindPassword = (saved: BindTarget | null, next: BindTarget): boolean =>
  saved !== null &&
  saved.bindDn === next.bindDn &&
  saved.ca?.trim() === next.ca?.trim() &&
  next.urls.every((url) => saved.urls.includes(url))

export const ldapRemove = z.object({ version: z.int().min(0) })
export type LdapRemove = z.infer<typeof ldapRemove>

export const ldapSet = ldapDraft.extend(ldapRemove.shape)
export type LdapSet = z.infer<typeof ldapSet>

/** Without `config`, the saved configuration is used. */
export const ldapTest = ldapDraft.partial().extend({
  /** A sign-in name to look up. */
  user: z.string().trim().min(1).max(256).optional(),
})
export type LdapTest = z.infer<typeof ldapTest>

/** Without `config`, the saved configuration is used. */
export const ldapGroupSearch = ldapDraft.partial().extend({
  /** Part of a group's name; empty: any group. */
  text: z.string().trim().max(256).default(''),
})
export type LdapGroupSearch = z.infer<typeof ldapGroupSearch>

export interface LdapSettings {
  version: number
  /** Null: no directory is connected. The bind password is never returned. */
  config: LdapConfig | null
}

export interface LdapUser extends ExternalUser {
  dn: string
  /** Disabled or expired in the directory. */
  isDisabled: boolean
}

export interface LdapProblem {
  /** `message` as an ID with values. */
  text?: NodeText | undefined
  code:
    | 'name'
    | 'refused'
    | 'unreachable'
    | 'timeout'
    | 'closed'
    | 'not-tls'
    | 'tls'
    | 'unknown-ca'
    | 'wrong-host'
    | 'expired'
    | 'not-yet-valid'
    | 'tls-required'
    | 'bind'
    | 'base-not-found'
    | 'no-users'
    | 'missing-attribute'
    | 'group-not-found'
    | 'user-not-found'
    | 'ambiguous'
    | 'partial'
    | 'server'
  message: string
}

/** `connect`, `tls` and `bind` run for each server, the others on the first server that works. */
export type LdapStepName = 'connect' | 'tls' | 'bind' | 'users' | 'groups' | 'user'

export interface LdapTestStep {
  step: LdapStepName
  url: string
  /** The finding, or the problem and its remedy. */
  message: string
  /** Null: the step passed. */
  problem: LdapProblem['code'] | null
}

export interface LdapTestResult {
  /** Name of the node that connected. */
  node: string
  /** Steps that depend on a failed step are absent. */
  steps: LdapTestStep[]
  /** The first failure; null: the test passed. */
  problem: LdapProblem | null
  /** The user who was looked up. */
  user: LdapUser | null
}

export interface LdapGroups {
  groups: { dn: string; name: string }[]
  /** More than `maxLdapGroupResults` groups match. */
  hasMore: boolean
}

export interface LdapApi {
  get(): LdapSettings
  /** Saves without connecting. */
  set(value: LdapSet, caller: Caller): Promise<LdapSettings>
  remove(value: LdapRemove, caller: Caller): Promise<LdapSettings>
  /** Connects from the node that receives the call. */
  test(value: LdapTest): Promise<LdapTestResult>
  groups(value: LdapGroupSearch): Promise<LdapGroups>
}
