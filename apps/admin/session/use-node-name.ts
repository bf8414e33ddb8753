'use client'

import { useQuery } from '@tanstack/react-query'
import { liveQueries, trpc } from '../lib/api.ts'
import { otherNodes } from '../lib/connection/other-nodes.ts'
import { polling } from '../lib/connection/polling.ts'
import { useFailoverNode } from '../lib/failover/current-node.ts'
import { paths } from '../lib/paths.ts'

const refreshMs = 15_000

/** The node that this page uses, also after a failover. The API cannot tell, because an edge node forwards calls to the core. */
export function useNodeName(): string | undefined {
  const substitute = useFailoverNode()
  const { data } = useQuery({
    queryKey: ['node-name'],
    queryFn: async ({ signal }) => {
      const answer = await fetch(paths.wellKnown(), { signal })
      const { node } = (await answer.json()) as { node: { name: string } }
      return node.name
    },
    enabled: substitute === null,
    staleTime: Number.POSITIVE_INFINITY,
    // A shared address or a load balancer can lead to another node at any time. The session then lists different other nodes.
    meta: { refetchOn: trpc.auth.me.queryKey() },
    ...polling(() => !liveQueries.isLive && otherNodes().length > 0 && refreshMs),
  })
  if (substitute === null) return data
  return otherNodes().find(({ url }) => url === substitute)?.name ?? new URL(substitute).hostname
}
