'use client'

import type { ClusterView, MemberState } from '@holdfast/api/contract/cluster'
import type { EdgeView } from '@holdfast/api/contract/edges'
import { useQuery } from '@tanstack/react-query'
import { trpc } from '../../lib/api.ts'

const refreshMs = 5_000

export interface NodeRow {
  name: string
  kind: 'single' | 'member' | 'edge' | 'relay' | 'gateway'
  state: MemberState
  version: string
  address: string
}

const kindOf = ({ isRelay, isGateway }: EdgeView): NodeRow['kind'] =>
  isRelay ? 'relay' : isGateway ? 'gateway' : 'edge'

function nodeRows(cluster: ClusterView, edges: EdgeView[]): NodeRow[] {
  const kind = cluster.mode === 'single' ? 'single' : 'member'
  return [
    ...cluster.members.map(
      ({ name, state, version, address, url }): NodeRow => ({
        name,
        kind,
        state,
        version,
        address: address ?? (url === null ? '' : new URL(url).hostname),
      }),
    ),
    ...edges
      .filter(({ state }) => state !== 'invited')
      .map(
        (edge): NodeRow => ({
          name: edge.name,
          kind: kindOf(edge),
          state: edge.state === 'connected' ? 'online' : 'unreachable',
          version: edge.version,
          address: edge.remote,
        }),
      ),
  ]
}

/** Every node that has joined the facility: the core nodes first. `rows` is undefined until both lists have loaded. */
export function useNodes(): { rows: NodeRow[] | undefined; error: unknown; retry: () => void } {
  const cluster = useQuery(trpc.cluster.status.queryOptions(undefined, { refetchInterval: refreshMs }))
  const edges = useQuery(trpc.edges.list.queryOptions(undefined, { refetchInterval: refreshMs }))
  return {
    rows: cluster.data && edges.data && nodeRows(cluster.data, edges.data),
    error: cluster.error ?? edges.error,
    retry: () => void Promise.all([cluster.refetch(), edges.refetch()]),
  }
}
