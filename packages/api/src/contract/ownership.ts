/**
 * Programs, delivery rules and outgoing connections are resources with an owner: the person who set them up. When that person
 * loses the right to do so, a resource stops sending data until somebody else takes it over.
 */
import * as z from 'zod'
import type { Caller } from './calls.ts'
import { limits } from './limits.ts'
import { idSchema } from './names.ts'
import { type Action, allowed, type Role } from './policy.ts'

/** The action that sets up each kind of resource. Its owner must keep the right to it. */
export const setUpActions = {
  program: 'tokens.create',
  webhook: 'tokens.create',
  'delivery-rule': 'alerts.saveRule',
  'mail-relay': 'alerts.setRelay',
  'audit-forwarding': 'auditForwarding.set',
  'backup-target': 'backupTarget.set',
} as const satisfies Record<string, Action>

export type ResourceKind = keyof typeof setUpActions

export const mayOwn = ({ role, status }: { role: Role; status: string }, kind: ResourceKind): boolean =>
  status === 'active' && allowed(setUpActions[kind], role)

export interface OwnerView {
  id: string
  name: string
  displayName: string
  /** The person is suspended or erased, their role may not set up the resource, or they have disowned it. It needs a new owner. */
  hasLapsed?: true
}

export interface Owned {
  /** Absent: it is built in, or nothing records who set it up. */
  owner?: OwnerView
  /** It sends no data until it is taken over. A paused program can still post. */
  isPaused?: true
}

/** Ending such a pause lets its tokens read again, and the previous owner has seen them. */
export const hasExposedTokens = ({ kind, isPaused }: { kind: ResourceKind; isPaused?: boolean }): boolean =>
  isPaused === true && (kind === 'program' || kind === 'webhook')

export interface ResourceView extends Owned {
  /** The ID of a program or rule. A facility has 1 resource of each other kind, and the kind is its ID. */
  id: string
  kind: ResourceKind
  name: string
  /** The host or mail addresses that it sends to. Null: it has none, or the caller's role may not see them. */
  destination: string | null
  /** False for a program that only posts, which never pauses. */
  sendsData: boolean
  mayTakeOver: boolean
}

export const ownershipQuery = z.object({
  /** Only the resources of this person. */
  owner: idSchema.optional(),
})
export type OwnershipQuery = z.output<typeof ownershipQuery>

export const takeOverInput = z.object({
  ids: z.array(z.string().min(1).max(64)).min(1).max(limits.listRows),
  /** The caller vouches that the previous owners have no copy of the paused programs' tokens. */
  keepTokens: z.boolean().optional(),
})
export type TakeOverInput = z.output<typeof takeOverInput>

export interface OwnershipApi {
  /** Those that need a new owner come first. */
  list(query: OwnershipQuery, caller: Caller): ResourceView[]
  /** Makes the caller the owner of all these resources, or of none. */
  takeOver(value: TakeOverInput, caller: Caller): Promise<void>
}
