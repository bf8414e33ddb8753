'use client'

import type { CurrentStatus, StatusView } from '@holdfast/api/contract/overview'
import { useQuery } from '@tanstack/react-query'
import { useEffect } from 'react'
import { type Freshness, useFreshness } from '../../../components/hooks/use-freshness.ts'
import { trpc } from '../../../lib/api.ts'
import { polling, pollingUnlessFollowed } from '../../../lib/connection/polling.ts'

/** Counts, disk and hashes change slowly; they are loaded again this often. */
const statusRefreshMs = 10_000

interface OverviewState extends Freshness {
  status: StatusView | undefined
  current: CurrentStatus | undefined
  error: unknown
  refetch: () => void
}

/** The status of the node that the page is connected to, with its current alerts. */
export function useOverview(): OverviewState {
  const query = useQuery(trpc.overview.status.queryOptions(undefined, polling(statusRefreshMs)))
  const live = useQuery(
    trpc.overview.current.queryOptions(undefined, {
      ...pollingUnlessFollowed('overview.current'),
      gcTime: 0,
    }),
  )
  const { data: status, refetch } = query
  const current =
    live.isError && query.dataUpdatedAt > live.dataUpdatedAt
      ? status && { ...status, peopleOnline: status.sample.peopleOnline }
      : live.data
  const hasFailedOver = status !== undefined && current !== undefined && current.nodeName !== status.nodeName
  useEffect(() => {
    if (hasFailedOver) void refetch()
  }, [hasFailedOver, refetch])
  const { lastAt, isStale, isResuming } = useFreshness(Math.max(query.dataUpdatedAt, live.dataUpdatedAt))
  return {
    status,
    current,
    error: query.error,
    refetch: () => void refetch(),
    lastAt,
    isStale,
    isResuming: isResuming || (live.isPending && !isStale),
  }
}
