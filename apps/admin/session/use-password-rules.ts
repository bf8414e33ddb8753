'use client'

import { limits } from '@holdfast/api/contract/limits'
import type { PasswordRules } from '@holdfast/api/contract/password-faults'
import { useQuery } from '@tanstack/react-query'
import { trpc } from '../lib/api.ts'

/** What the node asks of a new password, so that no hint says anything else. @param notEqualTo names */
export function usePasswordRules(notEqualTo: readonly string[]): PasswordRules {
  const { data } = useQuery(trpc.setup.state.queryOptions())
  return { minLength: data?.passwordMinLength ?? limits.passwordMinLength, notEqualTo }
}
