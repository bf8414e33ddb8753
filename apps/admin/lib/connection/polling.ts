import { liveQueries } from '../api.ts'

/**
 * Query options for a measurement, such as a chart, a log or a node's health: nothing reports its changes, so a visible page asks again.
 * The node keeps all other queries current (apps/node/src/gateway/live).
 * @param intervalMs false pauses it
 */
export const polling = <Interval>(intervalMs: Interval) =>
  ({ refetchInterval: intervalMs, refetchOnWindowFocus: true }) as const

/** For the queries that decide whether the page may connect at all. */
export const pollingUntilConnected = (intervalMs: number) => ({
  refetchInterval: () => !liveQueries.isLive && intervalMs,
})
