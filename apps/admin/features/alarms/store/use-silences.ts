'use client'
import type { SilenceView } from '@holdfast/api/contract/silences'
import { useQuery } from '@tanstack/react-query'
import { trpc } from '../../../lib/api.ts'
import { pollMs, refreshOptions } from './refresh.ts'

const endsInMs = ({ silences }: { silences: SilenceView[] }) => silences.map(({ remainingMs }) => remainingMs)

/** The active maintenance silences in the user's channels. `isLive`: their counts of open alarms are on the screen. */
export const useSilences = ({ isLive = false } = {}): SilenceView[] =>
  useQuery({
    ...trpc.silences.list.queryOptions({}),
    ...refreshOptions(isLive ? pollMs.live : pollMs.background, endsInMs),
    refetchOnMount: isLive ? 'always' : true,
  }).data?.silences ?? []
