'use client'

import { useSubscription } from '@trpc/tanstack-react-query'
import { trpc } from '../lib/api.ts'

/** Tells the node that its person is here, while it refuses the page's connection. */
export function useAttendance(isRefused: boolean, away: boolean): void {
  useSubscription(trpc.presence.here.subscriptionOptions({ away }, { enabled: isRefused }))
}
