import type { TopologyNode, TopologyView } from '@holdfast/api/contract/topology'
import { plural, t } from '@lingui/core/macro'
import { formatDuration, formatMs } from '../../lib/format.ts'

export type Look = 'ok' | 'warning' | 'danger'

export const kindTitles: Record<TopologyNode['kind'], string> = {
  member: t`Node`,
  edge: t`Edge node`,
  relay: t`Relay`,
}

/** How a node is, in a few words, and how bad that is. */
export function describeNode(
  node: TopologyNode,
  { nodes, paths }: Pick<TopologyView, 'nodes' | 'paths'>,
  now: number,
): { text: string; look: Look } {
  const { state, since, delayMs, waiting } = node
  const atHome = waiting.atHome ?? 0
  if (state === 'unreachable') return { text: t`Unreachable`, look: 'danger' }
  if (state === 'cut') {
    const cut = since === null ? t`Link down` : t`Link down for ${{ duration: formatDuration(now - since) }}`
    return { text: atHome > 0 ? t`${{ state: cut }}, ${{ count: atHome }} queued` : cut, look: 'danger' }
  }
  // One that is off is told of at its own place.
  const there = new Set(nodes.filter((each) => each.state === 'online').map(({ id }) => id))
  const closed = paths.filter(
    (path) => path.from === node.id && path.state === 'closed' && there.has(path.to),
  )
  const missed = new Set(closed.map(({ to }) => to)).size
  if (missed > 0)
    return {
      text: plural(missed, { one: 'Cannot reach # node', other: 'Cannot reach # nodes' }),
      look: 'warning',
    }
  const waits = atHome + (waiting.there ?? 0)
  if (waits > 0)
    return { text: plural(waits, { one: '# message queued', other: '# messages queued' }), look: 'warning' }
  if (node.kind === 'member') return { text: node.isLeader ? t`Leader` : t`Online`, look: 'ok' }
  return { text: delayMs === null ? t`Online` : t`Online, ${{ latency: formatMs(delayMs) }}`, look: 'ok' }
}

/** A single node without a LAN interface reports no address. The browser has reached it at `hostname`. */
export function withOwnAddress(view: TopologyView, hostname: string): TopologyView {
  const [node, ...others] = view.nodes
  if (node === undefined || others.length > 0 || node.address !== '') return view
  return { ...view, nodes: [{ ...node, address: hostname }] }
}
