import type { MappableRole } from '@holdfast/api/contract/identities'

export interface AccountCreate {
  kind: 'create'
  personId: string
  /** The account's name in Holdfast, and its `lookHash`. */
  name: string
  look: string
  subject: string
  loginName: string
  displayName: string
  role: MappableRole
  /** Group ids. */
  addGroups: string[]
}

/** Absent fields stay as they are. */
export interface AccountUpdate {
  kind: 'update'
  personId: string
  /** Also binds a link that waits for its first sign-in. */
  subject: string
  loginName?: string
  displayName?: string
  role?: MappableRole
  addGroups: string[]
  removeGroups: string[]
  /** Ends a suspension by the sync. */
  reactivate?: true
}

export interface AccountSuspend {
  kind: 'suspend'
  personId: string
  reason: 'disabled' | 'removed'
}

export type AccountChange = AccountCreate | AccountUpdate | AccountSuspend

/** A change that the state no longer allowed. The rest of its batch is applied. */
export interface RefusedChange {
  personId: string
  why: string
}
