import type { DeviceKey } from '@holdfast/api/client/device-key'
import { api, liveQueries, queryClient, trpc } from '../../lib/api.ts'
import { otherNodes } from '../../lib/connection/other-nodes.ts'
import { loadFailover } from '../../lib/failover/current-node.ts'
import type { Unstored, UnstoredSources } from './unstored-alarms.ts'

const membersFreshMs = 30_000

/** @param deviceKey this browser's key, if it is an approved device */
export const unstoredSources = (
  deviceKey: DeviceKey | null,
  setTimer: UnstoredSources['setTimer'],
): UnstoredSources => ({
  setTimer,
  hearsAll: async () => (await api.auth.me.query()).others.every(({ isHeard }) => isHeard),
  askIsolated: async () => {
    if (otherNodes().length === 0) return []
    // The shell updates `otherNodes` from this query. Without a connection its changes are not reported, and a hidden tab does not poll.
    if (!liveQueries.isLive)
      void queryClient.prefetchQuery(trpc.auth.me.queryOptions(undefined, { staleTime: membersFreshMs }))
    const names = otherNodes().flatMap(({ name, isHeard }) => (isHeard ? [] : [name]))
    return (await loadFailover())?.queryAt<Unstored>(names, 'alarms.unstored', deviceKey) ?? []
  },
})
