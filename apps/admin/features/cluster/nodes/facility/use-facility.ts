'use client'

import { t } from '@lingui/core/macro'
import { useQuery } from '@tanstack/react-query'
import { useNow } from '../../../../components/hooks/use-now.ts'
import { trpc } from '../../../../lib/api.ts'
import { polling } from '../../../../lib/connection/polling.ts'
import { useAllowed } from '../../../../session/use-session.ts'
import { useTopology } from '../../../network/topology/use-topology.ts'
import { waitingNodes } from '../../membership/join/waiting-nodes.ts'
import { useCluster } from '../../membership/use-cluster.ts'
import { facilityNodes } from './facility-nodes.ts'
import { facilityVerdict } from './facility-verdict.ts'

const refreshMs = 3_000

/** The live data of the Nodes page. Only the cluster status is required, so a failed query cannot block a recovery. */
export function useFacility() {
  const may = useAllowed()
  const now = useNow()
  const { view: cluster, lastAt, isStale, ...status } = useCluster()
  const { topology, picture } = useTopology()
  const isCluster = cluster?.mode === 'cluster'
  const mayAdd = isCluster && cluster.writable && may('cluster.add') && may('discovery.peers')
  const edges = useQuery(trpc.edges.list.queryOptions(undefined, polling(refreshMs)))
  const shared = useQuery(
    trpc.sharedAddress.get.queryOptions(undefined, { ...polling(refreshMs), enabled: isCluster }),
  )
  const peers = useQuery(
    trpc.discovery.peers.queryOptions(undefined, { ...polling(refreshMs), enabled: mayAdd }),
  )
  const nodes = (
    cluster === undefined
      ? []
      : facilityNodes(cluster, edges.data ?? [], topology.isError ? undefined : topology.data, now)
  ).map((node) =>
    isStale || (node.edge && edges.isError)
      ? { ...node, text: t`Unknown`, look: 'offline' as const, topology: undefined }
      : node,
  )
  const verdict = cluster && facilityVerdict(cluster, nodes, shared.data)
  return {
    cluster,
    nodes,
    // Without the edge list, a link could be down.
    verdict: verdict?.look === 'success' && !edges.isSuccess ? undefined : verdict,
    topology: topology.data,
    isTopologyStale: isStale || topology.isError,
    picture,
    found: mayAdd ? waitingNodes(peers.data ?? []) : [],
    lastAt,
    isStale,
    error: status.error ?? edges.error ?? topology.error,
    retry: () => void Promise.all([status.refetch(), edges.refetch(), topology.refetch()]),
  }
}

export type Facility = ReturnType<typeof useFacility>
