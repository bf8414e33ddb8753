'use client'

import { limits } from '@holdfast/api/contract/limits'
import type { PersonName } from '@holdfast/api/contract/people'
import { QueryObserver, type QueryState, queryOptions, useQuery } from '@tanstack/react-query'
import { useEffect, useMemo, useSyncExternalStore } from 'react'
import { api, queryClient, trpc } from '../../lib/api.ts'
import { failureOf } from '../../lib/errors.ts'
import { useAllowed } from '../../session/use-session.ts'

const directoryPagesMax = 20
/** The IDs travel in the URL. */
const lookupIdsMax = 100
const directoryFreshMs = 60_000
/** For the labels of a large facility, which every conversation mounts. `requestName` loads new people earlier. */
const labelsFreshMs = 15 * 60_000

async function loadPages(signal: AbortSignal): Promise<PersonName[]> {
  const people: PersonName[] = []
  for (let page = 0; page < directoryPagesMax; page++) {
    const { rows, total } = await api.people.list.query(
      { offset: people.length, limit: limits.listRows },
      { signal },
    )
    people.push(...rows)
    if (rows.length === 0 || people.length >= total) break
  }
  return people
}

async function loadNames(signal: AbortSignal, ids?: string[]): Promise<PersonName[]> {
  try {
    return await api.people.names.query(ids && { ids }, { signal })
  } catch (error) {
    if (signal.aborted || failureOf(error).code === 'unreachable') throw error
    // An edge node may forward the call to a core before 0.4.0, which has only the paged list.
    return loadPages(signal)
  }
}

/** All users of the hook share one index. */
const indexes = new WeakMap<readonly PersonName[], ReadonlyMap<string, PersonName>>()

function indexOf(people: readonly PersonName[]): ReadonlyMap<string, PersonName> {
  const index = indexes.get(people) ?? new Map(people.map((person) => [person.id, person]))
  indexes.set(people, index)
  return index
}

const isLarge = (people: readonly PersonName[] = []): boolean => people.length > limits.listRows

/** An alarm or an outage must not make thousands of browsers reload a large directory at once. */
const isKept = ({ data, isInvalidated }: QueryState<PersonName[]>): boolean => isLarge(data) && !isInvalidated

const directoryOptions = queryOptions({
  queryKey: [...trpc.people.list.queryKey(), 'directory'],
  queryFn: ({ signal }) => loadNames(signal),
  staleTime: directoryFreshMs,
  meta: { survivesOutage: isKept },
})

const labelOptions = queryOptions({
  ...directoryOptions,
  staleTime: ({ state }) => (isLarge(state.data) ? labelsFreshMs : directoryFreshMs),
  refetchOnMount: ({ state }) => !isKept(state),
})

/** Reloads outdated labels when a view mounts. Only for views that the user opens. */
export function useLabelRefresh(): void {
  useQuery({
    ...labelOptions,
    refetchOnMount: true,
    enabled: useAllowed()('people.list'),
    notifyOnChangeProps: [],
  })
}

const subscribe = (listener: () => void) => new QueryObserver(queryClient, labelOptions).subscribe(listener)
const subscribeToNothing = () => () => {}
const loaded = () => queryClient.getQueryData(directoryOptions.queryKey)
const none = () => undefined

const requested = new Set<string>()
const wanted: string[] = []

/** Adds a user or program to a directory that was loaded earlier, once per id. */
export function requestName(id: string): void {
  if (requested.has(id)) return
  requested.add(id)
  if (wanted.push(id) === 1) setTimeout(() => void addNames(wanted.splice(0)))
}

async function addNames(ids: string[]): Promise<void> {
  const { queryKey } = directoryOptions
  const isLookup = isLarge(loaded()) && ids.length <= lookupIdsMax
  const added = isLookup ? await api.people.names.query({ ids }).catch(() => null) : null
  const state = queryClient.getQueryState(queryKey)
  if (added === null || state?.data === undefined || !isKept(state))
    return queryClient.invalidateQueries({ queryKey })
  const people = [...state.data.filter(({ id }) => !ids.includes(id)), ...added]
  queryClient.setQueryData(queryKey, people, { updatedAt: state.dataUpdatedAt })
}

/** The display name of 1 user or program, without loading the directory. */
export function useDisplayName(id: string): string | undefined {
  const known = indexOf(loaded() ?? []).get(id)
  const { data } = useQuery({
    queryKey: [...trpc.people.list.queryKey(), 'name', id],
    queryFn: ({ signal }) => loadNames(signal, [id]),
    enabled: useAllowed()('people.list') && known === undefined,
  })
  return (known ?? indexOf(data ?? []).get(id))?.displayName
}

/** Looks up 1 user or program. Without an ID, it loads nothing. */
export function usePerson(id: string | undefined): PersonName | undefined {
  // Every message calls this, and `useQuery` is costly even when it is disabled.
  const data = useSyncExternalStore(id ? subscribe : subscribeToNothing, id ? loaded : none, none)
  const person = id && data ? indexOf(data).get(id) : undefined
  useEffect(() => {
    if (id && data && !person) requestName(id)
  }, [id, data, person])
  return person
}

interface Directory {
  people: readonly PersonName[]
  byId: ReadonlyMap<string, PersonName>
  isLoaded: boolean
  error: unknown
}

/** Everybody's names by id: entries of channels and presence carry ids only. Empty for roles that may not know. */
export function useDirectory({ forLabels = false } = {}): Directory {
  const may = useAllowed()
  const query = useQuery({ ...(forLabels ? labelOptions : directoryOptions), enabled: may('people.list') })
  const people = query.data
  return useMemo(
    () => ({
      people: people ?? [],
      byId: indexOf(people ?? []),
      isLoaded: people !== undefined,
      error: query.error,
    }),
    [people, query.error],
  )
}
