'use client'

import { useQuery } from '@tanstack/react-query'
import { otherNodes } from '../../lib/other-nodes.ts'
import { paths } from '../../lib/paths.ts'

const refreshMs = 15_000

/** Name of the node that serves this page; an edge node hands on to home what is asked by the API. */
export function useNodeName(): string | undefined {
  const { data } = useQuery({
    queryKey: ['node-name'],
    queryFn: async ({ signal }) => {
      const answer = await fetch(paths.wellKnown(), { signal })
      const { node } = (await answer.json()) as { node: { name: string } }
      return node.name
    },
    staleTime: Number.POSITIVE_INFINITY,
    // A shared address or a load balancer can lead to another node at any time.
    refetchInterval: () => otherNodes().length > 0 && refreshMs,
  })
  return data
}
