'use client'

import { useQuery } from '@tanstack/react-query'
import { queryClient, trpc } from '../../../lib/api.ts'

export const useAlerts = ({ enabled = true } = {}) =>
  useQuery(trpc.alerts.list.queryOptions(undefined, { enabled }))

export const refreshAlerts = (): Promise<void> => queryClient.invalidateQueries(trpc.alerts.pathFilter())
