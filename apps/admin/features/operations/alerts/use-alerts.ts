'use client'

import { useQuery } from '@tanstack/react-query'
import { queryClient, trpc } from '../../../lib/api.ts'

/** The bell polls at this interval on every page. */
const backgroundMs = 30_000
/** The Alerts page polls at this one. */
export const foregroundMs = 5000

export const useAlerts = ({ enabled = true, refetchInterval = backgroundMs } = {}) =>
  useQuery({ ...trpc.alerts.list.queryOptions(undefined, { refetchInterval }), enabled })

export const refreshAlerts = (): Promise<void> => queryClient.invalidateQueries(trpc.alerts.pathFilter())
