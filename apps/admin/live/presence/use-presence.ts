'use client'
/** The presence of the people on the screen. All of them share a few subscriptions. */
import type { PresenceState } from '@holdfast/api/contract/frames'
import { queryLimits } from '@holdfast/api/contract/limits'
import { useCallback, useSyncExternalStore } from 'react'
import { liveQueries } from '../../lib/api.ts'
import { usePerson } from '../people/people.ts'
import { useLive } from '../use-messaging.tsx'

type State = PresenceState['state']

/** By person: the components that show them. */
const shown = new Map<string, Set<() => void>>()
const states = new Map<string, State>()
let subscribed = { key: '', endings: [] as (() => void)[] }

function follow(people: string[]): () => void {
  const onData = (data: unknown) =>
    (data as State[]).forEach((state, index) => {
      const person = people[index] ?? ''
      states.set(person, state)
      for (const listener of shown.get(person) ?? []) listener()
    })
  return liveQueries.subscribe('presence.states', { people }, { onData })
}

function resubscribe(): void {
  const people = [...shown.keys()].sort()
  const key = people.join()
  if (key === subscribed.key) return
  for (const person of states.keys()) if (!shown.has(person)) states.delete(person)
  const endings = []
  while (people.length > 0) endings.push(follow(people.splice(0, queryLimits.lookupPeople)))
  for (const end of subscribed.endings) end()
  subscribed = { key, endings }
}

function show(person: string, listener: () => void): () => void {
  const listeners = shown.get(person) ?? new Set()
  shown.set(person, listeners.add(listener))
  queueMicrotask(resubscribe)
  return () => {
    listeners.delete(listener)
    if (listeners.size === 0) shown.delete(person)
    queueMicrotask(resubscribe)
  }
}

/** Undefined while it is unknown, as without a connection. */
export function usePresence(person: string | undefined): State | undefined {
  const isLive = useLive((state) => state.link.state === 'live') && liveQueries.isLive
  const subscribe = useCallback(
    (listener: () => void) => (person ? show(person, listener) : () => {}),
    [person],
  )
  const read = () => (isLive ? states.get(person ?? '') : undefined)
  return useSyncExternalStore(subscribe, read, read)
}

/** A built-in program runs inside the node, so it would always appear offline. */
export const usePeerPresence = (peer: string | undefined): State | undefined =>
  usePresence(usePerson(peer)?.isBuiltIn ? undefined : peer)
