'use client'

import type { ProgramView } from '@holdfast/api/contract/tokens'
import { useQuery } from '@tanstack/react-query'
import { queryClient, trpc } from '../../../lib/api.ts'
import { polling } from '../../../lib/connection/polling.ts'

/** A heartbeat's last beat is a measurement. */
const heartbeatRefreshMs = 5000

/** All accounts that use tokens, including the programs that only read. */
export const useSources = () =>
  useQuery({
    ...trpc.tokens.list.queryOptions(),
    ...polling<ProgramView[]>((data = []) => data.some(({ heartbeat }) => heartbeat) && heartbeatRefreshMs),
  })

/** A source's rules include its alarm rule, so they are reloaded too. */
export async function refreshSources(): Promise<void> {
  await Promise.all([
    queryClient.invalidateQueries(trpc.tokens.pathFilter()),
    queryClient.invalidateQueries(trpc.equipment.rules.pathFilter()),
  ])
}
