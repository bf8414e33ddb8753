import { queryClient, trpc } from '../../../lib/api.ts'

/** Resolves when the pages that show channels have the user's own change. */
export const refreshChannels = () =>
  Promise.all([
    queryClient.invalidateQueries(trpc.channels.pathFilter()),
    queryClient.invalidateQueries(trpc.people.get.pathFilter()),
  ])
