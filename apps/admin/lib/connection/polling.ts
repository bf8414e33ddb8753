import { liveQueries } from '../api.ts'

type Interval = number | false

/** Well below the time after which a measurement counts as stale. */
const unfollowedMs = 2_000

/**
 * Query options for a measurement, such as a chart, a log or a node's health: nothing reports its changes, so a visible page asks again.
 * The node keeps all other queries current (apps/node/src/gateway/live).
 * @param intervalMs false pauses it. A function gets the last result.
 */
export const polling = <Data = unknown>(intervalMs: Interval | ((data: Data | undefined) => Interval)) => ({
  refetchInterval: ({ state }: { state: { data: NoInfer<Data> | undefined } }) =>
    typeof intervalMs === 'function' ? intervalMs(state.data) : intervalMs,
  refetchOnWindowFocus: intervalMs !== false,
})

/** For a live measurement, which the page must ask for itself while no node keeps it current. */
export const pollingUnlessFollowed = (path: string) => ({
  refetchInterval: () => !liveQueries.follows(path, undefined) && unfollowedMs,
})

/** For a query that the page also needs while it has no connection. */
export const pollingUntilConnected = (intervalMs: number) => ({
  refetchInterval: () => !liveQueries.isLive && intervalMs,
})
