import { queryClient, trpc } from '../../../lib/api.ts'

export const refreshEdges = () =>
  Promise.all([trpc.edges, trpc.topology.get].map((each) => queryClient.invalidateQueries(each.pathFilter())))
