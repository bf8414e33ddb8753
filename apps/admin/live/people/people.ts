'use client'
import type { NamedProfile, ProfilesGet } from '@holdfast/api/contract/profiles'
import { QueryObserver } from '@tanstack/react-query'
import { useEffect, useSyncExternalStore } from 'react'
import { api, queryClient, trpc } from '../../lib/api.ts'
import { failureOf } from '../../lib/errors.ts'
import { PeopleStore } from './people-store.ts'

async function load(query: ProfilesGet): Promise<NamedProfile[]> {
  try {
    return await api.profiles.get.query(query)
  } catch (error) {
    if (!['not-found', 'forbidden'].includes(failureOf(error).code)) throw error
    // After a failover, the node may be older than 0.5.0.
    return api.people.names.query({ ids: query.ids ?? [] })
  }
}

export const people = new PeopleStore((query, onData) => {
  const options = { queryKey: trpc.profiles.get.queryKey(query), queryFn: () => load(query), staleTime: 0 }
  return new QueryObserver(queryClient, options).subscribe(({ data, isError }) => {
    // Other people must not wait for the authors of a channel that has failed.
    const result = data ?? (isError && query.ids === undefined ? [] : undefined)
    if (result !== undefined) onData(result)
  })
})

const subscribeToNothing = () => () => {}
const none = () => undefined

/** Looks up 1 user or program. Without an ID, it loads nothing. */
export const usePerson = (id: string | undefined): NamedProfile | undefined =>
  useSyncExternalStore(
    id ? people.onChange : subscribeToNothing,
    () => people.get(id ?? '') ?? undefined,
    none,
  )

export const useProfile = (person: string): NamedProfile['profile'] => usePerson(person)?.profile

/** Loads the names of a conversation's newest authors beside its first page. */
export function useAuthors(channel: string): void {
  useEffect(() => people.followAuthors(channel), [channel])
}

export const pictureUrl = (digest: string) => `/pictures/${digest}`
