import { queryClient, trpc } from '../../../lib/api.ts'

/** Everything that shows one's own factors is asked for again. */
export const refreshFactors = () =>
  Promise.all([
    queryClient.invalidateQueries(trpc.factors.pathFilter()),
    queryClient.invalidateQueries(trpc.auth.pathFilter()),
  ])
