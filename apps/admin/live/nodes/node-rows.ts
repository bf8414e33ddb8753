import type { ClusterMember, ClusterView, MemberState } from '@holdfast/api/contract/cluster'
import type { EdgeView } from '@holdfast/api/contract/edges'

export interface NodeRow {
  id: string
  name: string
  kind: 'single' | 'member' | 'edge' | 'relay' | 'gateway'
  state: MemberState
  version: string
  address: string
}

export const memberRow = (
  { nodeId, name, state, version, address, url }: ClusterMember,
  { mode }: ClusterView,
): NodeRow => ({
  id: nodeId,
  name,
  kind: mode === 'single' ? 'single' : 'member',
  state,
  version,
  address: address ?? (url === null ? '' : new URL(url).hostname),
})

export const edgeRow = ({ id, name, isRelay, isGateway, state, version, remote }: EdgeView): NodeRow => ({
  id,
  name,
  kind: isRelay ? 'relay' : isGateway ? 'gateway' : 'edge',
  state: state === 'connected' ? 'online' : 'unreachable',
  version,
  address: remote,
})

type Named = Pick<NodeRow, 'id' | 'name'>

/** The nodes with this ID or name. An edge node and a core node can have the same name. */
export const nodesAt = <Node extends Named>(reference: string, nodes: readonly Node[]): Node[] =>
  nodes.filter(({ id, name }) => id === reference || name === reference)

/** How addresses and calls refer to a node: by its name if that is unique, or else by its ID. */
export const referenceTo = ({ id, name }: Named, nodes: readonly Named[]): string =>
  nodesAt(name, nodes).length > 1 ? id : name
