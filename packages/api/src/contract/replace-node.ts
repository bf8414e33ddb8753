/** How to replace a failed member: the same advice on the command line and in the UI. */
import type { ClusterMember, ClusterView } from './cluster.ts'
import { msg, type NodeText } from './node-text.ts'

/** The voters that take no part in Raft. No node can join until each of them is back or removed. */
export const unavailableVoters = ({ members }: Pick<ClusterView, 'members'>): ClusterMember[] =>
  members.filter(({ state, contact }) => state !== 'joining' && !contact.raft)

export const joinBlockedText = (name: string): NodeText =>
  msg`${name} is unavailable, and no node can join until it is back or removed. Start it, or remove it before you add its replacement.`

/** What to do before the member is removed. */
export function replacementPreparations(
  view: Pick<ClusterView, 'members'>,
  { name, address }: Pick<ClusterMember, 'name' | 'address'>,
): NodeText[] {
  const version = view.members.find(({ self }) => self)?.version ?? ''
  return [
    msg`If ${name} can still be started, start it instead. It catches up by itself, and delivers any equipment alarms that are waiting on its disk.`,
    msg`Install Holdfast ${version} on the new machine and start it, but do not set it up. Do not restore a backup or copy a data folder: the cluster sends it all data.`,
    address === null
      ? msg`Keep the failed machine turned off.`
      : msg`Keep the failed machine turned off. If you give the new machine the same address, ${address}, your DNS records, firewall rules and equipment need no change.`,
    msg`Note the set-up code on the new machine's screen or in its log.`,
  ]
}

/** The reminder for after the replacement has joined. */
export const replacementFollowUp: NodeText = msg`A node's own settings are not copied. On the new node, turn on the inputs that the failed node had.`
