'use client'
import { createContext, useContext } from 'react'
import { createStore, useStore } from 'zustand'
import { nothingRings, type Ringer, type RingerState } from './ringer.ts'

export const RingerContext = createContext<Ringer | null>(null)

const beforeConnection = createStore(() => nothingRings)

export function useRinger(): RingerState {
  return useStore(useContext(RingerContext)?.published ?? beforeConnection)
}
