'use client'

import { limits } from '@holdfast/api/contract/limits'
import { useQuery } from '@tanstack/react-query'
import { allRows } from '../../../components/tables/all-rows.ts'
import { api, trpc } from '../../../lib/api.ts'
import { useAllowed } from '../../../session/use-session.ts'

/** Every group of the facility. Nothing is loaded for a role that may not list groups. */
export function useAllGroups() {
  return useQuery({
    queryKey: [...trpc.groups.list.queryKey(), 'all'],
    queryFn: () =>
      allRows(
        (page) => api.groups.list.query(page),
        (group) => group.id,
      ),
    meta: { refetchOn: trpc.groups.list.queryKey({ limit: limits.listRows }) },
    enabled: useAllowed()('groups.list'),
  })
}
