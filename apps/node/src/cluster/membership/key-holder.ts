/** The leader's part in an unattended join: it frees the new node's address, and invites the node. */
import type { ClusterRequest } from '@holdfast/api/contract/cluster'
import { HoldfastError } from '@holdfast/api/contract/errors'
import type { Authority } from '../../data/authority.ts'
import { newId } from '../../platform/random.ts'
import type { Actor } from '../../state/commands.ts'
import type { ClusterNode } from '../cluster-node.ts'
import { newSecret, secretHash } from '../join/join-code.ts'
import type { Members } from './members.ts'

export const keyInvitationMs = 10 * 60_000

interface Leader {
  core: Pick<Authority, 'directory' | 'proposer'>
  cluster: Pick<ClusterNode, 'attendance'>
  members: Pick<Members, 'remove'>
}

/**
 * An empty node at a member's address shows that the member has lost its data. Names prove nothing, because people choose them.
 * @throws HoldfastError `busy` while that member is active, `conflict` if its removal would lose the quorum, `no-quorum`
 */
export async function inviteKeyHolder(
  { core, cluster, members }: Leader,
  { nodeName, address, raftPort }: Omit<ClusterRequest, 'proof'>,
  actor: Actor,
): Promise<{ secret: string; nodeName: string }> {
  const nodes = [...core.directory.nodes.values()]
  const former = nodes.find((node) => node.address?.toLowerCase() === address && node.raftPort === raftPort)
  if (former !== undefined && cluster.attendance.isThere(former.id))
    throw new HoldfastError('busy', `${former.name} is still active at ${address}.`, { retryAfterMs: 1000 })
  const secret = newSecret()
  // The invitation comes first. If it fails, the old member is not removed, and the alert about it stays raised.
  await core.proposer.propose('invitation.forKey', actor, {
    id: newId('iv'),
    hash: secretHash(secret),
    lifeMs: keyInvitationMs,
    address,
  })
  if (former !== undefined) await members.remove(former.id, actor, 'replaced by an empty node at its address')
  return { secret, nodeName: former?.name ?? freeName(nodeName, new Set(nodes.map(({ name }) => name))) }
}

function freeName(wanted: string, taken: ReadonlySet<string>): string {
  let name = wanted
  for (let n = 2; taken.has(name); n += 1) name = `${wanted}-${n}`
  return name
}
