'use client'

import type { Caller } from '@holdfast/api/contract/calls'
import type { Role } from '@holdfast/api/contract/policy'
import { allowed } from '@holdfast/api/contract/policy'
import type { OtherNode } from '@holdfast/api/contract/services'
import { createContext, useContext } from 'react'

/** The signed-in person, as the node sees them. */
export interface Session extends Caller {
  role: Role
  /** The cluster's other members. */
  others: readonly OtherNode[]
  /** The session's end, once it is near. */
  endsSoonAt?: number | null
}

export const SessionContext = createContext<Session | null>(null)

/** The session of the page; only inside the signed-in shell. */
export function useSession(): Session {
  const session = useContext(SessionContext)
  if (session === null) throw new Error('useSession is used outside of the signed-in shell.')
  return session
}

/** Whether the signed-in person may do `action` of the policy table; buttons ask this before they show themselves. */
export function useAllowed(): (action: string) => boolean {
  const { role, accountRole = role } = useSession()
  return (action) => allowed(action, role) && allowed(action, accountRole)
}
