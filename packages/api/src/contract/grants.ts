/** Grants: calls that an owner has prepared, for a script that carries one out with a code and without a session. */
import * as z from 'zod'
import { type Caller, idInput, type Origin } from './calls.ts'
import { clusterInvite, clusterRemove } from './cluster.ts'
import { edgeInvite } from './edges.ts'
import { grantRequest, grantScope } from './grant-scopes.ts'
import { setRoleInput } from './people.ts'
import type { Action } from './policy.ts'

/** Bounds of a grant's life, days, and of its uses. */
export const grantDays = { least: 1, usual: 7, most: 366 } as const
export const grantUses = { least: 1, usual: 1, most: 1000 } as const

/** A fixed call: the holder of the code chooses nothing. */
export const grantedCall = z.discriminatedUnion('action', [
  z.object({ action: z.literal('cluster.invite'), input: clusterInvite }),
  z.object({ action: z.literal('cluster.remove'), input: clusterRemove }),
  z.object({ action: z.literal('cluster.renewKeys'), input: z.strictObject({}) }),
  z.object({ action: z.literal('edges.invite'), input: edgeInvite }),
  z.object({ action: z.literal('people.setRole'), input: setRoleInput }),
  z.object({ action: z.literal('people.erase'), input: idInput }),
])
export type GrantedCall = z.output<typeof grantedCall>

/** One fixed call, or a scope within which the script chooses the input. */
export const grantPurpose = z.discriminatedUnion('action', [...grantedCall.options, ...grantScope.options])
export type GrantPurpose = z.output<typeof grantPurpose>

export const grantCreate = z.object({
  call: grantPurpose,
  uses: z.int().min(grantUses.least).max(grantUses.most).default(grantUses.usual),
  days: z.int().min(grantDays.least).max(grantDays.most).default(grantDays.usual),
})
export type GrantCreate = z.output<typeof grantCreate>

export const grantUse = z.object({
  secret: z.string().min(16).max(100),
  /** Required by a scoped grant, refused by a grant of one fixed call. */
  request: grantRequest.optional(),
})
export type GrantUse = z.output<typeof grantUse>

export interface GrantView {
  id: string
  action: GrantPurpose['action']
  /** What it does, in words, such as `Give anna the role operator`. */
  title: string
  createdBy: string
  createdAt: number
  expiresAt: number
  uses: number
  used: number
  usedAt: number | null
  /** Invitations that were made with it and are open. They end when it is revoked. */
  invitations: number
}

export interface GrantsApi {
  /** Those that can be used, and those that ended lately; newest first. */
  list(): GrantView[]
  /** Only the answer holds the code. */
  create(value: GrantCreate, caller: Caller): Promise<{ grant: GrantView; code: string }>
  revoke(value: { id: string }, caller: Caller): Promise<void>
  /** Takes one use; the call is then made in the name of the owner who granted it. */
  use(value: GrantUse, origin: Origin): Promise<{ caller: Caller; call: { action: Action; input: unknown } }>
}
