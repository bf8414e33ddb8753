'use client'

import { useEffect, useState } from 'react'
import { liveQueries } from '../../lib/api.ts'
import { nodeNow } from '../../lib/clock.ts'
import { useNow } from './use-now.ts'

/** Longer than a failover takes. */
const staleMs = 5_000

export interface Freshness {
  /** When the result was last known to be current, by the node's clock; null before the first result. */
  lastAt: number | null
  isStale: boolean
  /** The page has just opened and has no current result yet. */
  isResuming: boolean
}

/** A cached result ages while the page is closed, so the node's time to respond starts at `openedAt`. */
export function freshnessOf(lastAt: number | null, openedAt: number, now: number): Freshness {
  const isOld = lastAt === null || now - lastAt > staleMs
  const isResuming = isOld && now - openedAt <= staleMs
  return { lastAt, isResuming, isStale: isOld && !isResuming }
}

/**
 * Whether a live query's result is current. The node sends only changes, so a result of any age is current while the page has a connection.
 * @param updatedAt the query's `dataUpdatedAt`
 * @param hasFailed its last run has failed, as at an edge node whose link is down
 */
export function useFreshness(updatedAt: number, hasFailed = false): Freshness {
  const now = useNow()
  const [openedAt] = useState(now)
  const [connectedAt, setConnectedAt] = useState(0)
  const isCurrent = liveQueries.isLive && !hasFailed
  useEffect(() => {
    if (isCurrent) setConnectedAt(now)
  }, [isCurrent, now])
  const lastAt = isCurrent ? now : Math.max(connectedAt, updatedAt + nodeNow() - Date.now())
  return freshnessOf(updatedAt === 0 ? null : lastAt, openedAt, now)
}
