import type { ClusterMember, ClusterView, MemberState } from '@holdfast/api/contract/cluster'
import type { EdgeView } from '@holdfast/api/contract/edges'

export interface NodeRow {
  name: string
  kind: 'single' | 'member' | 'edge' | 'relay' | 'gateway'
  state: MemberState
  version: string
  address: string
}

export const memberRow = (
  { name, state, version, address, url }: ClusterMember,
  { mode }: ClusterView,
): NodeRow => ({
  name,
  kind: mode === 'single' ? 'single' : 'member',
  state,
  version,
  address: address ?? (url === null ? '' : new URL(url).hostname),
})

export const edgeRow = ({ name, isRelay, isGateway, state, version, remote }: EdgeView): NodeRow => ({
  name,
  kind: isRelay ? 'relay' : isGateway ? 'gateway' : 'edge',
  state: state === 'connected' ? 'online' : 'unreachable',
  version,
  address: remote,
})
