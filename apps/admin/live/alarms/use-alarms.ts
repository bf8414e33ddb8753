'use client'
import { createContext, useContext } from 'react'
import { createStore, useStore } from 'zustand'
import { type AlarmStore, type AlarmsState, noAlarms } from './alarm-store.ts'

export const AlarmsContext = createContext<AlarmStore | null>(null)

const beforeConnection = createStore(() => noAlarms)

/** A part of the store's state; `select` must return the same value while nothing changes. */
export function useAlarms<Part>(select: (state: AlarmsState, store: AlarmStore | null) => Part): Part {
  const store = useContext(AlarmsContext)
  return useStore(store?.published ?? beforeConnection, (state) => select(state, store))
}
