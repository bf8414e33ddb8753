import type { EtcdMember } from '../../log/etcd/etcd-client.ts'
import { raftUrl } from '../../platform/addresses.ts'
import { isAwaited } from '../../state/apply/cluster.ts'
import type { NodeRecord } from '../../state/directory.ts'

/**
 * etcd's members, to be shown and probed. An etcd that starts without a majority answers nothing until it has one, which is when
 * an operator has to decide; until then the rows of the state stand in.
 */
export function knownMembers(cluster: {
  etcdMembers: readonly EtcdMember[]
  nodes: readonly NodeRecord[]
}): readonly EtcdMember[] {
  if (cluster.etcdMembers.length > 0) return cluster.etcdMembers
  return cluster.nodes.map((node) => ({
    id: node.memberId ?? '',
    name: node.id,
    peerUrls: node.address === null || node.raftPort === null ? [] : [raftUrl(node.address, node.raftPort)],
    learner: isAwaited(node),
  }))
}
