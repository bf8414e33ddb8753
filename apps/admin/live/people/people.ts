'use client'
import type { NamedProfile } from '@holdfast/api/contract/profiles'
import { QueryObserver } from '@tanstack/react-query'
import { useEffect } from 'react'
import { useStore } from 'zustand'
import { queryClient, trpc } from '../../lib/api.ts'
import { PeopleStore } from './people-store.ts'

export const people = new PeopleStore((query, onData) => {
  const options = trpc.profiles.get.queryOptions(query, { staleTime: 0 })
  return new QueryObserver(queryClient, options).subscribe(({ data, isError }) => {
    // Other people must not wait for the authors of a channel that has failed.
    const result = data ?? (isError && query.ids === undefined ? [] : undefined)
    if (result !== undefined) onData(result)
  })
})

/** Looks up 1 user or program. Without an ID, it loads nothing. */
export const usePerson = (id: string | undefined): NamedProfile | undefined =>
  useStore(people.known, () => people.get(id ?? '') ?? undefined)

export const useProfile = (person: string): NamedProfile['profile'] => usePerson(person)?.profile

/** Loads the names of a conversation's newest authors beside its first page. */
export function useAuthors(channel: string): void {
  useEffect(() => people.followAuthors(channel), [channel])
}

export const pictureUrl = (digest: string) => `/pictures/${digest}`
