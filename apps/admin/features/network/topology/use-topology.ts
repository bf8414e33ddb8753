'use client'

import { useQuery } from '@tanstack/react-query'
import { queryClient, trpc } from '../../../lib/api.ts'
import { polling } from '../../../lib/connection/polling.ts'

const refreshMs = 3_000

/** The nodes as they are now, and the picture behind them, which is loaded once. */
export function useTopology() {
  const topology = useQuery(trpc.topology.get.queryOptions(undefined, polling(refreshMs)))
  const version = topology.data?.drawing.picture?.version
  const picture = useQuery(
    trpc.topology.picture.queryOptions(
      { version: version ?? 1 },
      { enabled: version !== undefined, staleTime: Number.POSITIVE_INFINITY },
    ),
  )
  const { type, data } = picture.data ?? {}
  return {
    topology,
    picture: type === undefined || version === undefined ? null : `data:${type};base64,${data}`,
  }
}

export const refreshTopology = () => queryClient.invalidateQueries(trpc.topology.get.queryFilter())
