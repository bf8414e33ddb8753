'use client'

import type { ClusterView } from '@holdfast/api/contract/cluster'
import type { EdgeView } from '@holdfast/api/contract/edges'
import { useQuery } from '@tanstack/react-query'
import { trpc } from '../../lib/api.ts'
import { polling } from '../../lib/connection/polling.ts'
import { edgeRow, memberRow, type NodeRow } from './node-rows.ts'

const refreshMs = 5_000

export type { NodeRow }

const nodeRows = (cluster: ClusterView, edges: EdgeView[]): NodeRow[] => [
  ...cluster.members.map((member) => memberRow(member, cluster)),
  ...edges.filter(({ state }) => state !== 'invited').map(edgeRow),
]

/** Every node that has joined the facility: the core nodes first. `rows` is undefined until both lists have loaded. */
export function useNodes(): { rows: NodeRow[] | undefined; error: unknown; retry: () => void } {
  const cluster = useQuery(trpc.cluster.status.queryOptions(undefined, polling(refreshMs)))
  const edges = useQuery(trpc.edges.list.queryOptions(undefined, polling(refreshMs)))
  return {
    rows: cluster.data && edges.data && nodeRows(cluster.data, edges.data),
    error: cluster.error ?? edges.error,
    retry: () => void Promise.all([cluster.refetch(), edges.refetch()]),
  }
}
