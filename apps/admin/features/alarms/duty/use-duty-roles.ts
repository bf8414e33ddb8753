'use client'
import type { DutyRoleView } from '@holdfast/api/contract/duty'
import { useQuery } from '@tanstack/react-query'
import { queryClient, trpc } from '../../../lib/api.ts'
import { pollMs, refreshOptions } from '../store/refresh.ts'

const noRoles: DutyRoleView[] = []

const handoversInMs = ({ roles, now }: { roles: DutyRoleView[]; now: number }): number[] =>
  roles.flatMap(({ until }) => (until === null ? [] : until - now))

/** All duty roles. `isLive`: the user is about to act on them, so they are reloaded now and polled more often. */
export function useDutyRoles({ isLive = false } = {}) {
  const { data, error } = useQuery({
    ...trpc.duty.list.queryOptions(),
    ...refreshOptions(isLive ? pollMs.live : pollMs.background, handoversInMs),
    refetchOnMount: isLive ? 'always' : true,
  })
  return { roles: data?.roles ?? noRoles, isLoaded: data !== undefined, error }
}

export const reloadDuty = (): Promise<void> => queryClient.invalidateQueries(trpc.duty.pathFilter())
