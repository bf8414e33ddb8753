/** By which ways a member is there, in the same words on the command line and in the UI. */
import type { ClusterMember } from './cluster.ts'

/** Which way to a member is missing, and what to look at; null: none, or a voter that gives no sign of life at all. */
export function missingContact({ state, self, contact }: ClusterMember): string | null {
  if (state === 'unreachable') return null
  if (state === 'joining')
    return contact.raft || contact.link
      ? null
      : 'was added to the cluster but is unreachable: start it, or remove it if it is permanently lost'
  if (!contact.raft)
    return self
      ? 'its etcd is waiting for a quorum or is not running, so the node is read-only: check its alerts and log'
      : 'responds, but is read-only because its etcd is not participating in Raft: check its alerts and log, and that the other nodes can reach its Raft port (7446)'
  if (!contact.link)
    return 'participates in Raft, but its peer link is down: check that the other nodes can reach its peer port (7444)'
  return null
}
