import { queryClient, trpc } from '../../../lib/api.ts'

export const refreshGrants = () => queryClient.invalidateQueries(trpc.grants.pathFilter())
