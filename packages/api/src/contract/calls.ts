/** What the procedures have in common: who calls, ids and lists. */
import * as z from 'zod'
import type { FactorDue } from './factor-demands.ts'
import { limits } from './limits.ts'
import { existingNameSchema, idSchema, lineSchema } from './names.ts'
import type { Ability, Role } from './policy.ts'

export const idInput = z.object({ id: idSchema })

/** A person or group by id or by name. */
export const reference = z.union([idSchema, existingNameSchema])

export const references = z.array(reference).max(limits.listRows)

export const listQuery = z
  .object({
    text: lineSchema(limits.searchLength).optional(),
    offset: z.int().min(0).max(10_000_000).default(0),
    limit: z.int().min(1).max(limits.listRows).default(50),
  })
  .prefault({})
export type ListQuery = z.infer<typeof listQuery>

/** Who is calling: a live session, checked on this very request. */
export interface Caller {
  sessionId: string
  personId: string
  name: string
  displayName: string
  role: Role
  /** Only in an offline session, whose `role` is member: the account's own role. An action needs the permission of both. */
  accountRole?: Role
  /** A program calls with a token that was made for this; absent: a person, or a service with a password. */
  can?: readonly Ability[]
  deviceId: string | null
  remote: string
  /** The password was set by somebody else: until it is changed, nothing else is allowed. */
  mustChange?: true
  /** A second factor is asked of the person, who has not added it yet. */
  factorDue?: FactorDue
  /** The same by the setting `staffFactor`, whose deadline is near or over. It restricts only privileged actions. */
  staffFactorDue?: FactorDue
  /** The person has shown within the last minutes who they are, which what cannot be taken back needs. */
  isProven?: true
  /** Id of the grant by which a script makes this call in the person's name. */
  grant?: string
  /** The facility admits only approved devices, and the session was shown on none: it can do no more than enrol one. */
  deviceMissing?: true
}

/** Where a call without a session came from. */
export interface Origin {
  remote: string
  userAgent: string
  /** By which the browser is known that somebody signed in with before. */
  browser?: string
  /** The Host header: the address by which the caller reached the node. */
  host?: string
}

export interface Page<T> {
  rows: T[]
  /** Rows that match, over all pages. */
  total: number
}
