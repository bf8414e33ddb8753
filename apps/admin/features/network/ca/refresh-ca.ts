import { queryClient, trpc } from '../../../lib/api.ts'

export const refreshCa = () =>
  Promise.all(
    [trpc.ca, trpc.setup, trpc.discovery].map((area) => queryClient.invalidateQueries(area.pathFilter())),
  )
