'use client'
import { type AlarmView, alarmId } from '@holdfast/api/contract/alarm-state'
import type { FaultCounts, FaultPage } from '@holdfast/api/contract/fault-list'
import { keepPreviousData, useQuery } from '@tanstack/react-query'
import { useContext, useMemo } from 'react'
import { trpc } from '../../../lib/api.ts'
import { AlarmsContext, useAlarms } from '../../../live/alarms/use-alarms.ts'
import { useLiveOr } from '../../../live/use-messaging.tsx'
import type { Fault } from '../card/fault.ts'
import { type ListQuery, mergeFaults } from './merge-faults.ts'

export interface Faults extends Pick<FaultPage, 'next' | 'sources'> {
  faults: Fault[]
  counts: FaultCounts
  isLoading: boolean
  /** The node has sent no list, so only the unacknowledged alarms that this browser knows are included. */
  isPartial: boolean
  error: unknown
  retry(): void
}

const faultOf = (view: AlarmView): Fault => ({
  ...view,
  key: alarmId(view),
  dueAt: performance.now() + view.remainingMs,
  unsent: null,
  newHelpRequests: 0,
})

/** A page of the operator's list, which the node keeps current. */
export function useFaults(query: ListQuery): Faults {
  const store = useContext(AlarmsContext)
  const alarms = useAlarms(({ all }) => all)
  const isConnected = useLiveOr(false, ({ link }) => link.state === 'live')
  const { data, error, isPlaceholderData, refetch } = useQuery({
    ...trpc.alarms.faults.queryOptions(query),
    placeholderData: keepPreviousData,
    gcTime: 0,
  })
  // After an error, the node no longer keeps the last result current.
  const isUsable = isConnected ? error === null : !isPlaceholderData
  const result = isUsable ? data : undefined
  const page = useMemo(
    () =>
      result && {
        faults: result.faults.map(faultOf),
        counts: result.counts,
        known: new WeakSet(store?.state.all),
      },
    [result, store],
  )
  const queryKey = JSON.stringify(query)
  // biome-ignore lint/correctness/useExhaustiveDependencies: the key stands for the query
  const merged = useMemo(() => mergeFaults(query, page, alarms), [queryKey, page, alarms])
  const isPartial = page === undefined && (error !== null || !isConnected)
  return {
    ...merged,
    ...(result?.next !== undefined && { next: result.next }),
    ...(result?.sources && { sources: result.sources }),
    isLoading: !isPartial && (page === undefined || isPlaceholderData),
    isPartial,
    error: isConnected ? error : null,
    retry: () => void refetch(),
  }
}

/** The number beside "Alarms": that of the ringing faults, or else that of the cleared and taken ones. */
export function useAlarmBadge(): { count: number; isUrgent: boolean } {
  const { ringing, cleared, taken } = useFaults({ limit: 0 }).counts
  return { count: ringing || cleared + taken, isUrgent: ringing > 0 }
}
