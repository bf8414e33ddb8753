/** Accounts that sign in through an identity provider: a directory (LDAP) or single sign-on (OpenID Connect). */
import * as z from 'zod'
import type { Caller } from './calls.ts'
import { idSchema, lineSchema } from './names.ts'

export const identityProviders = ['ldap', 'oidc'] as const
export type IdentityProvider = (typeof identityProviders)[number]

export const identityLimits = {
  mappings: 200,
  /** Characters of a group's DN or a claim value. */
  externalLength: 1024,
  subjectLength: 1024,
  /** Characters of a login name at the provider. */
  nameLength: 255,
  /** Accounts that one call links by name. */
  linkPeople: 1000,
  /** Account changes in one log command. */
  batchChanges: 100,
} as const

/** The roles that a mapping can grant, highest first: of several, the first in this list wins. */
export const mappableRoles = ['security', 'operator', 'installer', 'helpdesk', 'auditor', 'member'] as const
export type MappableRole = (typeof mappableRoles)[number]

export const providerMapping = z
  .object({
    /** A directory group's DN (compared without regard to case), or a value of the groups claim (compared exactly). */
    external: lineSchema(identityLimits.externalLength).min(1),
    /** Id of a Holdfast group. */
    group: idSchema.optional(),
    role: z.enum(mappableRoles).optional(),
  })
  .refine(({ group, role }) => group !== undefined || role !== undefined, 'choose a group, a role or both')
export type ProviderMapping = z.infer<typeof providerMapping>
export const providerMappings = z.array(providerMapping).max(identityLimits.mappings)

/** A user as the provider describes them. */
export interface ExternalUser {
  /** Stable across renames: `objectGUID`, `entryUUID` or the issuer with the `sub` claim. */
  subject: string
  /** Login name at the provider. */
  name: string
  displayName: string
  /** Values for `ProviderMapping.external`, including nested groups. */
  groups: string[]
}

export interface IdentityView {
  personId: string
  /** The account's name in Holdfast. */
  personName: string
  provider: IdentityProvider
  /** Null: the link waits for the first single sign-on with `name`. */
  subject: string | null
  /** Current login name at the provider. */
  name: string
  suspendedBySync: boolean
  linkedAt: number
  /** The last sign-in that the provider confirmed. */
  signedInAt: number | null
}

const providerSchema = z.enum(identityProviders)
const providerText = lineSchema(identityLimits.nameLength).min(1)

export const identitiesQuery = z
  .object({ provider: providerSchema.optional(), personId: idSchema.optional() })
  .prefault({})
export type IdentitiesQuery = z.infer<typeof identitiesQuery>

export const identityLink = z.object({
  provider: providerSchema,
  /**
   * `all-matching`: every unlinked local account whose name the directory has. Single sign-on cannot list its users, so there it
   * means every unlinked account without a password or passkey, such as imported people.
   */
  people: z.union([
    z.literal('all-matching'),
    z
      .array(
        z.object({
          /** Id or name of the account. */
          person: providerText,
          /** Login name at the provider; default: the account's name. */
          name: providerText.optional(),
          /** Directory only: the `objectGUID` or `entryUUID`. */
          subject: providerText.optional(),
        }),
      )
      .min(1)
      .max(identityLimits.linkPeople),
  ]),
  /** Returns the same result without linking anyone. */
  dryRun: z.boolean().default(false),
  /**
   * Keeps pagers, devices, second factors and recovery codes, except those added since an unconfirmed password reset. Sessions
   * always end. Default: true only for `all-matching`.
   */
  keepDevices: z.boolean().optional(),
})
export type IdentityLink = z.infer<typeof identityLink>

export interface CredentialCounts {
  pagers: number
  devices: number
  factors: number
  recoveryCodes: number
}

export interface UnlinkResult {
  /** Absent if the person no longer exists. */
  revoked?: CredentialCounts
}

export interface LinkResult {
  linked: {
    personId: string
    personName: string
    personDisplayName: string
    /** Login name and display name at the provider. Single sign-on has no display name before the first sign-in. */
    name: string
    displayName: string | null
    subject: string | null
    /** As in `UnlinkResult`. */
    revoked?: CredentialCounts
  }[]
  refused: { person: string; why: string }[]
}

export const identityUnlink = z.object({
  personId: idSchema,
  provider: providerSchema,
  /** Keeps the pagers, devices, second factors and recovery codes that were added since the link. */
  keepDevices: z.boolean().optional(),
})
export type IdentityUnlink = z.infer<typeof identityUnlink>

export interface IdentitiesApi {
  list(query: IdentitiesQuery): Promise<IdentityView[]>
  /** Links or refuses each account by itself. A linked account loses its local password. */
  link(value: IdentityLink, caller: Caller): Promise<LinkResult>
  /** The account has no password afterwards, until an administrator sets one. */
  unlink(value: IdentityUnlink, caller: Caller): Promise<UnlinkResult>
}
