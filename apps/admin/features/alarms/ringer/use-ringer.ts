'use client'
import { createContext, useContext, useSyncExternalStore } from 'react'
import { nothingRings, type Ringer, type RingerState } from './ringer.ts'

export const RingerContext = createContext<Ringer | null>(null)

const toNothing = () => () => {}

export function useRinger(): RingerState {
  const ringer = useContext(RingerContext)
  const read = () => ringer?.state ?? nothingRings
  return useSyncExternalStore(ringer?.subscribe ?? toNothing, read, read)
}
