'use client'
import { useState } from 'react'
import { useFailoverNode } from '../../../lib/failover/current-node.ts'
import { useLiveOr } from '../../../live/use-messaging.tsx'

/** Notes that a file could not be shown. It is tried again at another node, and after a reconnection. */
export function useRefusal(): [isRefused: boolean, refuse: () => void] {
  const liveSince = useLiveOr(0, ({ link }) => (link.state === 'live' ? link.since : 0))
  const attempt = `${useFailoverNode()} ${liveSince}`
  const [refused, setRefused] = useState<string>()
  return [refused === attempt, () => setRefused(attempt)]
}
