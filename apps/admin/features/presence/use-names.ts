'use client'

import type { PersonName } from '@holdfast/api/contract/people'
import { useQuery } from '@tanstack/react-query'
import { trpc } from '../../lib/api.ts'
import { directoryOptions } from '../people/use-directory.ts'

/** Everybody's names in 1 request. An edge node may forward it to a core before 0.4.0, which has only the paged list. */
export function useNames(): { names: readonly PersonName[] | undefined; error: unknown } {
  const all = useQuery(trpc.people.names.queryOptions(undefined, { staleTime: 60_000 }))
  const paged = useQuery({ ...directoryOptions, enabled: all.isLoadingError })
  return { names: all.data ?? paged.data, error: paged.error }
}
