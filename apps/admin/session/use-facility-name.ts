'use client'

import { useQuery } from '@tanstack/react-query'
import { trpc } from '../lib/api.ts'

export const useFacilityName = (): string | undefined =>
  useQuery(trpc.setup.state.queryOptions(undefined, { staleTime: Number.POSITIVE_INFINITY })).data
    ?.facility ?? undefined
