'use client'
import type { AlarmTemplateView } from '@holdfast/api/contract/alarm-policy'
import { useQuery } from '@tanstack/react-query'
import { trpc } from '../../../lib/api.ts'
import { useLive } from '../../../live/use-messaging.tsx'
import { useAllowed } from '../../../session/use-session.ts'

/** The alarm templates that the user may send. Without a connection, the last list stays available (offline/stored-history.ts). */
export function useTemplates(): AlarmTemplateView[] {
  const may = useAllowed()
  const channels = useLive((state) => state.channels)
  const { data } = useQuery({
    ...trpc.alarmPolicy.templates.queryOptions(),
    enabled: may('alarmPolicy.templates'),
    gcTime: Number.POSITIVE_INFINITY,
  })
  return data?.templates.filter(({ channel }) => channels.get(channel)?.mayPost === true) ?? []
}
