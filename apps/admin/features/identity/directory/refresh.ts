import { queryClient, trpc } from '../../../lib/api.ts'
import { refreshPeople } from '../../../live/people/refresh.ts'

/** Reloads everything that a sync or a change of the settings affects. */
export const refreshSync = () =>
  Promise.all([queryClient.invalidateQueries(trpc.alerts.pathFilter()), refreshPeople()])
