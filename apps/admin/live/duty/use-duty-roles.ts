'use client'
import type { DutyRoleView } from '@holdfast/api/contract/duty'
import type { OwnDuty } from '@holdfast/api/contract/duty-shifts'
import { useQuery } from '@tanstack/react-query'
import { queryClient, trpc } from '../../lib/api.ts'

const noRoles: DutyRoleView[] = []

export function useDutyRoles() {
  const { data, error } = useQuery(trpc.duty.list.queryOptions())
  return { roles: data?.roles ?? noRoles, isLoaded: data !== undefined, error }
}

export const useOwnDuty = (): OwnDuty =>
  useQuery(trpc.duty.mine.queryOptions()).data ?? { isOnDuty: false, current: [], next: null }

export const reloadDuty = (): Promise<void> => queryClient.invalidateQueries(trpc.duty.pathFilter())
