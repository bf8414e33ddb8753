import type { CarriedOut } from '@holdfast/api/contract/cluster'
import { t } from '@lingui/core/macro'
import { queryClient, trpc } from '../../../lib/api.ts'
import { failureOf } from '../../../lib/errors.ts'

/** Everything that shows the cluster is asked for again. */
export const refreshCluster = () =>
  Promise.all([
    queryClient.invalidateQueries(trpc.cluster.pathFilter()),
    queryClient.invalidateQueries(trpc.topology.get.pathFilter()),
    queryClient.invalidateQueries(trpc.discovery.peers.pathFilter()),
    queryClient.invalidateQueries(trpc.overview.status.pathFilter()),
  ])

/** Who did it: membership changes go through the leader, whichever node was asked. */
export const doneBy = ({ nodeName, forwarded }: CarriedOut) =>
  forwarded
    ? t`This node forwarded the request to the leader, ${nodeName}.`
    : t`The leader, ${nodeName}, handled the request.`

/** A call after which the node restarts: it may be gone before its answer is out, and the page sees whether it comes back. */
export const restarting = (call: Promise<unknown>) =>
  call.catch((error: unknown) => {
    if (failureOf(error).code !== 'unreachable') throw error
  })
