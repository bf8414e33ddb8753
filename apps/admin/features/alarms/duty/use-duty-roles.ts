'use client'
import type { DutyRoleView } from '@holdfast/api/contract/duty'
import { useQuery } from '@tanstack/react-query'
import { queryClient, trpc } from '../../../lib/api.ts'

const noRoles: DutyRoleView[] = []

export function useDutyRoles() {
  const { data, error } = useQuery(trpc.duty.list.queryOptions())
  return { roles: data?.roles ?? noRoles, isLoaded: data !== undefined, error }
}

export const reloadDuty = (): Promise<void> => queryClient.invalidateQueries(trpc.duty.pathFilter())
