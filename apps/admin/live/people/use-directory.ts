'use client'

import type { PersonName } from '@holdfast/api/contract/people'
import { useQuery } from '@tanstack/react-query'
import { useMemo } from 'react'
import { trpc } from '../../lib/api.ts'
import { useAllowed } from '../../session/use-session.ts'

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
  const query = useQuery(
    trpc.people.names.queryOptions(undefined, { enabled: useAllowed()('people.list') && enabled }),
  )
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
