'use client'
/** The presence of the people on the screen. All of them share a few subscriptions. */
import type { PresenceState } from '@holdfast/api/contract/frames'
import { queryLimits } from '@holdfast/api/contract/limits'
import { useEffect } from 'react'
import { create } from 'zustand'
import { liveQueries } from '../../lib/api.ts'
import { usePerson } from '../people/people.ts'
import { useLive } from '../use-messaging.tsx'

type State = PresenceState['state']

/** By person: the number of components that show them. */
const shown = new Map<string, number>()
const useStates = create<Record<string, State | undefined>>(() => ({}))
let subscribed = { key: '', endings: [] as (() => void)[] }

function follow(people: string[]): () => void {
  const onData = (data: unknown) =>
    useStates.setState(Object.fromEntries(people.map((person, index) => [person, (data as State[])[index]])))
  return liveQueries.subscribe('presence.states', { people }, { onData })
}

function resubscribe(): void {
  const people = [...shown.keys()].sort()
  const key = people.join()
  if (key === subscribed.key) return
  useStates.setState((states) => Object.fromEntries(people.map((person) => [person, states[person]])), true)
  const endings = []
  while (people.length > 0) endings.push(follow(people.splice(0, queryLimits.lookupPeople)))
  for (const end of subscribed.endings) end()
  subscribed = { key, endings }
}

function show(person: string): () => void {
  const count = (change: number) => {
    const total = (shown.get(person) ?? 0) + change
    if (total === 0) shown.delete(person)
    else shown.set(person, total)
    queueMicrotask(resubscribe)
  }
  count(1)
  return () => count(-1)
}

/** Undefined while it is unknown, as without a connection. */
export function usePresence(person: string | undefined): State | undefined {
  const isLive = useLive((state) => state.link.state === 'live') && liveQueries.isLive
  useEffect(() => (person ? show(person) : undefined), [person])
  return useStates((states) => (isLive ? states[person ?? ''] : undefined))
}

/** A built-in program runs inside the node, so it would always appear offline. */
export const usePeerPresence = (peer: string | undefined): State | undefined =>
  usePresence(usePerson(peer)?.isBuiltIn ? undefined : peer)
