import { liveQueries } from '../api.ts'

type Interval = number | false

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

/** For a query that the page also needs while it has no connection. */
export const pollingUntilConnected = (intervalMs: number) => ({
  refetchInterval: () => !liveQueries.isLive && intervalMs,
})
