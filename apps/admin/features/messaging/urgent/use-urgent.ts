'use client'
import { createContext, useContext } from 'react'
import { createStore, useStore } from 'zustand'
import { isCleared } from '../../../live/alarms/alarm.ts'
import { useAlarms } from '../../../live/alarms/use-alarms.ts'
import { noUrgent, type UrgentInbox, type UrgentState } from './urgent-inbox.ts'

export const UrgentContext = createContext<UrgentInbox | null>(null)

const beforeConnection = createStore(() => noUrgent)

/** A part of the inbox's state; `select` must return the same value while nothing changes. */
export function useUrgent<Part>(select: (state: UrgentState) => Part): Part {
  return useStore(useContext(UrgentContext)?.published ?? beforeConnection, select)
}

/** The number of unopened urgent messages and ringing urgent alarms in the channels that `has` accepts. */
export const useUrgentCount = (has: (channel: string) => boolean = () => true): number =>
  useUrgent(({ messages }) => messages.filter(({ channel }) => has(channel)).length) +
  useAlarms(
    ({ waiting }) =>
      waiting.filter((alarm) => alarm.priority === 'urgent' && !isCleared(alarm) && has(alarm.channel))
        .length,
  )
