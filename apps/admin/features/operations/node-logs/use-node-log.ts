'use client'

import { type LogFilter, readNodeLog } from '@holdfast/api/client/node-logs'
import { keepPreviousData, useQuery } from '@tanstack/react-query'
import { api } from '../../../lib/api.ts'
import { polling } from '../../../lib/connection/polling.ts'

const pollMs = 2000

type Tail = Awaited<ReturnType<typeof readNodeLog>>

/** The newest `count` matching lines. After the first load, each poll transfers only the new lines. */
export function useNodeLog(filter: LogFilter, count: number, isLive: boolean) {
  return useQuery({
    queryKey: ['node-log', filter, count],
    queryFn: async ({ client, queryKey }): Promise<Tail> => {
      const shown = client.getQueryData<Tail>(queryKey)
      if (shown === undefined) return await readNodeLog(api, filter, count)
      const page = await api.nodeLogs.read.query({ ...filter, after: shown.newer })
      // After a burst, skip to the end instead of catching up page by page.
      if (page.isFull) return await readNodeLog(api, filter, count)
      return { lines: [...shown.lines, ...page.lines].slice(-count), newer: page.newer }
    },
    ...polling(isLive && pollMs),
    placeholderData: keepPreviousData,
    gcTime: 0,
  })
}
