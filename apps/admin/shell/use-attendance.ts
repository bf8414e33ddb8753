'use client'

import { useSubscription } from '@trpc/tanstack-react-query'
import { useIsAway } from '../components/hooks/use-is-away.ts'
import { trpc } from '../lib/api.ts'
import { useLiveOr } from '../live/use-messaging.tsx'
import { useAllowed } from '../session/use-session.ts'

/** Tells the node that its person is here, where no connection for messages does. */
export function useAttendance(): void {
  const may = useAllowed()
  const away = useIsAway()
  const isRefused = useLiveOr(false, (state) => state.link.state === 'stopped')
  const enabled = isRefused || !may('frame.sync')
  useSubscription(trpc.presence.here.subscriptionOptions({ away }, { enabled }))
}
