/** By which ways a member is there, in the same words on the command line and in the UI. */
import type { ClusterMember } from './cluster.ts'

/** Which way to a member is missing, and what to look at; null: none, or a voter that gives no sign of life at all. */
export function missingContact({ state, self, contact }: ClusterMember): string | null {
  // A node of version 0.1 does not tell.
  if (contact === undefined || state === 'unreachable') return null
  if (state === 'joining')
    return contact.raft || contact.link
      ? null
      : 'was given a place in the cluster, and is not reached: start it, or remove it if it is gone for good'
  if (!contact.raft)
    return self
      ? 'its etcd waits for a majority or does not run, so it takes no changes: see its alerts and its log'
      : 'answers, but its etcd takes no part in Raft, so it takes no changes: see its alerts and its log, and that the others reach its Raft port (7446)'
  if (!contact.link)
    return 'takes part in Raft, but the link to it is closed: see that the nodes reach its peer port (7444)'
  return null
}
