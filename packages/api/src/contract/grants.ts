/** Grants: calls that an owner has prepared, for a script that carries one out with a code and without a session. */
import * as z from 'zod'
import { type Caller, idInput, type Origin } from './calls.ts'
import { clusterInvite, clusterRemove } from './cluster.ts'
import { edgeInvite } from './edges.ts'
import { setRoleInput } from './people.ts'

/** Bounds of a grant's life, days, and of its uses. */
export const grantDays = { least: 1, usual: 7, most: 366 } as const
export const grantUses = { least: 1, usual: 1, most: 1000 } as const

/** The whole call: people who have the code choose nothing of it. */
export const grantedCall = z.discriminatedUnion('action', [
  z.object({ action: z.literal('cluster.invite'), input: clusterInvite }),
  z.object({ action: z.literal('cluster.remove'), input: clusterRemove }),
  z.object({ action: z.literal('cluster.renewKeys'), input: z.strictObject({}) }),
  z.object({ action: z.literal('edges.invite'), input: edgeInvite }),
  z.object({ action: z.literal('people.setRole'), input: setRoleInput }),
  z.object({ action: z.literal('people.erase'), input: idInput }),
])
export type GrantedCall = z.output<typeof grantedCall>

export const grantCreate = z.object({
  call: grantedCall,
  uses: z.int().min(grantUses.least).max(grantUses.most).default(grantUses.usual),
  days: z.int().min(grantDays.least).max(grantDays.most).default(grantDays.usual),
})
export type GrantCreate = z.output<typeof grantCreate>

export const grantUse = z.object({ secret: z.string().min(16).max(100) })
export type GrantUse = z.output<typeof grantUse>

export interface GrantView {
  id: string
  action: GrantedCall['action']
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
  use(value: GrantUse, origin: Origin): Promise<{ caller: Caller; call: GrantedCall }>
}
