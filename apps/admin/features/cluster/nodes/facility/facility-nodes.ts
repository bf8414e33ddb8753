/** Joins the cluster status, the edge list and the topology, so that the verdict, the diagram and the list agree. */
import type { ClusterMember, ClusterView, MemberState } from '@holdfast/api/contract/cluster'
import type { EdgeView } from '@holdfast/api/contract/edges'
import type { TopologyNode, TopologyView } from '@holdfast/api/contract/topology'
import { plural, t } from '@lingui/core/macro'
import { formatDuration } from '../../../../lib/format.ts'
import { nodeKinds } from '../../../../live/nodes/node-kinds.ts'
import { edgeRow, memberRow, type NodeRow } from '../../../../live/nodes/node-rows.ts'
import type { Caption } from '../../../network/topology/drawing.tsx'
import { stateWords } from '../../membership/verdict.ts'

interface Links {
  id: string
  topology: TopologyNode | undefined
  networks: string
  /** Names of the online nodes that have a port which this node cannot reach. */
  blocked: string[]
}

export type FacilityNode = NodeRow &
  Caption &
  Links &
  ({ member: ClusterMember; edge?: never } | { edge: EdgeView; member?: never })

type Condition = Pick<Caption, 'text' | 'look'>

const memberLooks: Record<MemberState, Caption['look']> = {
  online: 'ok',
  joining: 'info',
  restoring: 'info',
  diverged: 'alert',
  'read-only': 'alert',
  unreachable: 'alert',
}

/** The core nodes come first. Invited edge nodes are included. */
export function facilityNodes(
  cluster: ClusterView,
  edges: readonly EdgeView[],
  topology: TopologyView | undefined,
  now: number,
): FacilityNode[] {
  const byId = new Map(topology?.nodes.map((node) => [node.id, node]))
  const closed =
    topology?.paths.filter(({ state, to }) => state === 'closed' && byId.get(to)?.state === 'online') ?? []
  const names = topology?.drawing.networks ?? {}
  const linksOf = (id: string): Links => ({
    id,
    topology: byId.get(id),
    networks: (byId.get(id)?.networks ?? [])
      .map((each) => (names[each] ? `${names[each]} (${each})` : each))
      .join(', '),
    blocked: [...new Set(closed.filter(({ from }) => from === id).map(({ to }) => byId.get(to)?.name ?? to))],
  })
  const core = cluster.members.map((member): FacilityNode => {
    const [row, links] = [memberRow(member, cluster), linksOf(member.nodeId)]
    const { state } = member
    const isLeader = row.kind === 'member' && member.leader
    return {
      ...row,
      ...links,
      ...(state === 'online'
        ? onlineCondition(links)
        : { text: stateWords[state], look: memberLooks[state] }),
      address: member.address ?? (links.topology?.address || row.address),
      role: isLeader ? t`Leader` : row.kind === 'member' ? t`Follower` : nodeKinds.single,
      isLeader,
      member,
    }
  })
  const sites = edges.map((edge): FacilityNode => {
    const [row, links] = [edgeRow(edge), linksOf(edge.id)]
    return {
      ...row,
      ...links,
      ...edgeCondition(edge, links, now),
      role: nodeKinds[row.kind],
      isLeader: false,
      edge,
    }
  })
  return [...core, ...sites]
}

function edgeCondition({ state, since, expiresAt }: EdgeView, links: Links, now: number): Condition {
  if (state === 'connected') return onlineCondition(links)
  if (state === 'invited')
    return expiresAt > now ? { text: t`Invited`, look: 'info' } : { text: t`Never joined`, look: 'offline' }
  return {
    text: since === null ? t`Link down` : t`Link down for ${{ duration: formatDuration(now - since) }}`,
    look: 'alert',
  }
}

function onlineCondition(links: Links): Condition {
  const missed = links.blocked.length
  if (missed > 0)
    return {
      text: plural(missed, { one: 'Cannot reach # node', other: 'Cannot reach # nodes' }),
      look: 'warning',
    }
  const queue = queueText(links)
  return queue === null ? { text: t`Online`, look: 'ok' } : { text: queue, look: 'warning' }
}

/** Counts both directions. Null: nothing is queued. */
export function queueText({ topology }: Links): string | null {
  const waits = (topology?.waiting.atHome ?? 0) + (topology?.waiting.there ?? 0)
  return waits === 0 ? null : plural(waits, { one: '# message queued', other: '# messages queued' })
}
