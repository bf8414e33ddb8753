'use client'
import type { AlarmTemplateView } from '@holdfast/api/contract/alarm-policy'
import { useQuery } from '@tanstack/react-query'
import { trpc } from '../../../lib/api.ts'
import { useLive } from '../../../live/use-messaging.tsx'
import { useAllowed } from '../../../session/use-session.ts'

/** No frame announces a new template, so a page that stays open polls for it. */
const refreshMs = 60_000

/** The alarm templates that the user may send. Without a connection, the last list stays available (offline/stored-history.ts). */
export function useTemplates(): AlarmTemplateView[] {
  const may = useAllowed()
  const channels = useLive((state) => state.channels)
  const isLive = useLive((state) => state.link.state === 'live')
  const { data } = useQuery({
    ...trpc.alarmPolicy.templates.queryOptions(),
    // Each reconnect enables the query again, which refetches it because it is always stale.
    enabled: ({ state }) => may('alarmPolicy.templates') && (isLive || state.data === undefined),
    staleTime: 0,
    gcTime: Number.POSITIVE_INFINITY,
    refetchInterval: refreshMs,
  })
  return data?.templates.filter(({ channel }) => channels.get(channel)?.mayPost === true) ?? []
}
