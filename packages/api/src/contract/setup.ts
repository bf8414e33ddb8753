/** The first set-up of a node: inputs, and the service behind the procedures. */
import * as z from 'zod'
import type { SignedIn } from './auth.ts'
import type { Origin } from './calls.ts'
import { domainSchema, publicNamesSchema } from './domain.ts'
import { displayNameSchema, nameSchema, passwordSchema } from './names.ts'

const setupCodeSchema = z.string().max(32)

export const setupCodeInput = z.object({ code: setupCodeSchema })

export const setupInput = z.object({
  code: setupCodeSchema,
  facility: displayNameSchema,
  /** What the CA may issue for, and where the nodes have their names; made from the facility's name when absent. */
  domain: domainSchema.optional(),
  /** What else the CA may issue for, beside the names in the node's settings. */
  publicNames: publicNamesSchema.optional(),
  nodeName: nameSchema,
  owner: nameSchema,
  displayName: displayNameSchema.optional(),
  password: passwordSchema,
  /** Also creates the default channel `everyone`. */
  everyoneChannel: z.boolean().optional(),
})
export type SetupInput = z.infer<typeof setupInput>

export interface SetupApi {
  state(origin?: Origin): {
    setUp: boolean
    nodeName: string
    facility: string | null
    caFingerprint: string
    /** The node's name in the facility's domain; null: the facility has none, or there is none yet. */
    host: string | null
    /** Where a browser shows that it trusts the CA; null: the facility has no domain. */
    checkHost: string | null
    /** The cluster's shared address, if the caller has used the address or name of 1 member. */
    sharedAddress?: string
    /** The caller's host name has a site certificate, so clients do not need the facility's CA. */
    isSiteName?: true
    version: string
    /** The facility's time, by which codes are checked. */
    now: number
    /** Characters that a new password needs. */
    passwordMinLength: number
    /** The moment up to which everything is back, but for so many files, and when that was restored from a backup; null: it never was. */
    restored: { upTo: number; at: number; missingFiles: number } | null
  }
  /** Whether the code is right, before anything else is asked; a try counts like one of `complete`. */
  checkCode(value: { code: string }, origin: Origin): void
  complete(value: SetupInput, origin: Origin): Promise<SetupDone>
}

/** What the first owner has once the node is set up. */
export interface SetupDone {
  login: SignedIn
  recoveryCodes: string[]
  /** Opens the facility's backups. No node stores it. */
  secretBackupKey: string | null
  caFingerprint: string
  facility: string
  nodeName: string
  /** The node's name in the facility's domain. */
  host: string
}
