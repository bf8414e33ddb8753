'use client'
import type { SilenceView } from '@holdfast/api/contract/silences'
import { useQuery } from '@tanstack/react-query'
import { trpc } from '../../lib/api.ts'

/** The active maintenance silences in the user's channels. */
export const useSilences = (): SilenceView[] =>
  useQuery(trpc.silences.list.queryOptions({})).data?.silences ?? []
