'use client'
import { stateOfView } from '@holdfast/api/contract/alarm-state'
import { useQuery } from '@tanstack/react-query'
import { useContext } from 'react'
import type { Alarm } from './alarm.ts'
import { AlarmsContext, useAlarms } from './use-alarms.ts'

/** An event that 0.4.0 closed has no state of its own, but its channel may still require clearing. */
const isTaken = (alarm: Alarm): boolean =>
  stateOfView(alarm) === 'taken' || (alarm.closed !== null && alarm.canClear === true)

/** The alarms that were taken and wait to be cleared. Frames keep them current. */
export function useTakenAlarms(): { alarms: Alarm[]; isLoaded: boolean; error: unknown } {
  const store = useContext(AlarmsContext)
  const { all, connects } = useAlarms((state) => state)
  const { data: earlier, error } = useQuery({
    queryKey: ['taken alarms', connects],
    queryFn: async () => {
      // The load replaces each alarm that it lists. The others were cleared, perhaps while this tab was disconnected.
      const known = new WeakSet(store?.state.all)
      await store?.load({ state: 'taken' })
      return known
    },
    gcTime: 0,
  })
  const alarms = all.filter((alarm) => isTaken(alarm) && !earlier?.has(alarm))
  return { alarms, isLoaded: earlier !== undefined, error }
}
