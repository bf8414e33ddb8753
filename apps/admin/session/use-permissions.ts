'use client'
import type { User } from '@holdfast/api/contract/permissions/facts'
import { useSession } from './use-session.ts'

/** The signed-in person, as the input of the permission rules. */
export function useUser(): User {
  const { personId, role } = useSession()
  return { id: personId, role }
}
