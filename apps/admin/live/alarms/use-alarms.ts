'use client'
import { createContext, useContext, useSyncExternalStore } from 'react'
import { type AlarmStore, type AlarmsState, noAlarms } from './alarm-store.ts'

export const AlarmsContext = createContext<AlarmStore | null>(null)

const toNothing = () => () => {}

/** A part of the store's state; `select` must return the same value while nothing changes. */
export function useAlarms<Part>(select: (state: AlarmsState, store: AlarmStore | null) => Part): Part {
  const store = useContext(AlarmsContext)
  const read = () => select(store?.state ?? noAlarms, store)
  return useSyncExternalStore(store?.subscribe ?? toNothing, read, read)
}
