'use client'

import { limits } from '@holdfast/api/contract/limits'
import type { PersonName } from '@holdfast/api/contract/people'
import { useQuery } from '@tanstack/react-query'
import { useMemo } from 'react'
import { api, trpc } from '../../lib/api.ts'
import { failureOf } from '../../lib/errors.ts'
import { useAllowed } from '../../session/use-session.ts'

const directoryPagesMax = 20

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

async function loadNames(signal: AbortSignal): Promise<PersonName[]> {
  try {
    return await api.people.names.query(undefined, { signal })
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

interface Directory {
  people: readonly PersonName[]
  byId: ReadonlyMap<string, PersonName>
  isLoaded: boolean
  error: unknown
}

/** Everybody's names, for a view that lets the user choose among them. A label needs only `usePerson`. Empty for roles that may not know. */
export function useDirectory({ enabled = true } = {}): Directory {
  const query = useQuery({
    queryKey: trpc.people.names.queryKey(),
    queryFn: ({ signal }) => loadNames(signal),
    enabled: useAllowed()('people.list') && enabled,
  })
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
