'use client'

import type { ClusterView } from '@holdfast/api/contract/cluster'
import { useQuery } from '@tanstack/react-query'
import { type Freshness, useFreshness } from '../../../components/hooks/use-freshness.ts'
import { trpc } from '../../../lib/api.ts'
import { pollingUnlessFollowed } from '../../../lib/connection/polling.ts'
import { failureOf } from '../../../lib/errors.ts'

interface ClusterState extends Pick<Freshness, 'lastAt' | 'isStale'> {
  view: ClusterView | undefined
  error: unknown
  refetch: () => void
}

/** The cluster as the page's node sees it. */
export function useCluster(): ClusterState {
  const live = useQuery(
    trpc.cluster.current.queryOptions(undefined, pollingUnlessFollowed('cluster.current')),
  )
  // During a rolling update, the page can reach a node that lacks the live query.
  const lacksLive = live.isError && failureOf(live.error).code === 'not-found'
  const polled = useQuery(
    trpc.cluster.status.queryOptions(undefined, {
      ...pollingUnlessFollowed('cluster.status'),
      enabled: lacksLive,
    }),
  )
  const query = lacksLive ? polled : live
  const { lastAt, isStale } = useFreshness(query.dataUpdatedAt, query.isError)
  return {
    view: query.data,
    error: query.error,
    refetch: () => void query.refetch(),
    lastAt,
    isStale: lastAt !== null && (isStale || query.isError),
  }
}
