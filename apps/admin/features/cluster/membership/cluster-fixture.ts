import type { ClusterMember, ClusterView } from '@holdfast/api/contract/cluster'
import { quorumOf } from '@holdfast/api/contract/quorum'

export function member(name: string, change: Partial<ClusterMember> = {}): ClusterMember {
  return {
    nodeId: `id-${name}`,
    name,
    site: 'main',
    address: '10.0.0.1',
    url: null,
    self: false,
    leader: false,
    state: 'online',
    contact: { raft: true, link: true },
    version: '1.0.0',
    index: 10,
    durableIndex: 10,
    lag: 0,
    chain: 'ab',
    chainAgrees: true,
    clockSkewMs: 0,
    lastSeenAt: 1,
    startedAt: 1,
    etcd: null,
    ...change,
  }
}

export function cluster(members: ClusterMember[], change: Partial<ClusterView> = {}): ClusterView {
  const voters = members.filter((each) => each.state !== 'joining').length
  const reachableVoters = members.filter(
    (each) => each.state !== 'joining' && each.state !== 'unreachable',
  ).length
  return {
    mode: 'cluster',
    nodeId: 'id-a',
    generation: 'g',
    leader: 'id-a',
    term: 1,
    voters,
    quorum: quorumOf(voters),
    reachableVoters,
    writable: reachableVoters >= quorumOf(voters),
    reason: null,
    commonVersion: '1.0.0',
    members,
    acceptFormerKeys: [],
    invitations: [],
    ...change,
  }
}
