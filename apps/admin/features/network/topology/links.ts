/** The lines of the drawing: between the members, and from each edge node to the one that it follows. */
import type { PathView, TopologyNode, TopologyView } from '@holdfast/api/contract/topology'
import { type Box, type Point, type Scene, tieRoom } from './layout.ts'

export interface Link {
  key: string
  /** Of an SVG path. */
  d: string
  state: PathView['state']
  /** Ids of the nodes at both ends. */
  ends: [string, string]
}

/** Distance of the line of all members from their cards. */
const busRoom = 7
/** Between the lines of a column that lead to different members. */
const laneStep = 6
const corner = 6
/** How far the line of two members that do not reach each other bends. */
const arcRoom = 24

/** The worst of the ways between two nodes, in both directions. */
function worst(paths: readonly PathView[], a: string, b: string): PathView['state'] {
  const states = paths
    .filter(({ from, to }) => (from === a && to === b) || (from === b && to === a))
    .map(({ state }) => state)
  if (states.includes('closed')) return 'closed'
  return states.includes('unknown') ? 'unknown' : 'open'
}

/** Those in order come first: a fault is drawn over them. */
export function linksOf(view: Pick<TopologyView, 'nodes' | 'paths'>, scene: Scene): Link[] {
  const members = view.nodes.filter(({ kind }) => kind === 'member')
  const links = [...betweenMembers(members, view.paths, scene), ...toMembers(view, members, scene)]
  const ranks = { open: 0, unknown: 1, closed: 2 }
  // The working part of the bus covers the broken one.
  const rank = ({ key, state }: Link) => (key === 'bus closed' ? -1 : ranks[state])
  return links.toSorted((a, b) => rank(a) - rank(b))
}

/**
 * Put into place by somebody, each two have a line. Otherwise one line connects all, and only two that do not reach each other
 * have one of their own.
 */
function betweenMembers(members: readonly TopologyNode[], paths: readonly PathView[], scene: Scene): Link[] {
  const { positions, boxes, card, isColumn } = scene
  if (members.length < 2) return []
  const at = (id: string) => positions.get(id) ?? { x: 0, y: 0 }
  const pairs = members.flatMap((a, i) =>
    members.slice(i + 1).map((b) => ({ a, b, state: worst(paths, a.id, b.id) })),
  )
  const link = ({ a, b, state }: (typeof pairs)[number], d: string): Link => ({
    key: `${a.id} ${b.id}`,
    d,
    state,
    ends: [a.id, b.id],
  })
  if (boxes.length === 0)
    return pairs.map((pair) => {
      const [from, to] = [at(pair.a.id), at(pair.b.id)]
      return link(pair, `M${from.x} ${from.y}L${to.x} ${to.y}`)
    })
  const arcs = pairs
    .filter(({ a, b, state }) => state === 'closed' && a.state === 'online' && b.state === 'online')
    .map((pair) => {
      const [from, to] = [at(pair.a.id), at(pair.b.id)]
      if (isColumn) {
        const right = from.x + card.width / 2
        return link(pair, `M${right} ${from.y}Q${right + arcRoom} ${(from.y + to.y) / 2} ${right} ${to.y}`)
      }
      const [top, end] = [from.y - card.height / 2, to.y - card.height / 2]
      return link(
        pair,
        `M${from.x} ${top}Q${(from.x + to.x) / 2} ${Math.min(top, end) - arcRoom} ${to.x} ${end}`,
      )
    })
  const stubs = members.map(({ id, state }): Link => {
    const { x, y } = at(id)
    const d = isColumn ? `M${x - card.width / 2} ${y}h${-busRoom}` : `M${x} ${y + card.height / 2}v${busRoom}`
    return { key: `stub ${id}`, d, state: state === 'online' ? 'open' : 'closed', ends: [id, id] }
  })
  const busOf = (joined: readonly TopologyNode[], state: Link['state']): Link => ({
    key: `bus ${state}`,
    d: bus(
      joined.map(({ id }) => at(id)),
      scene,
    ),
    state,
    ends: ['', ''],
  })
  const online = members.filter(({ state }) => state === 'online')
  return [
    ...(online.length < members.length ? [busOf(members, 'closed')] : []),
    ...(online.length > 1 ? [busOf(online, 'open')] : []),
    ...stubs,
    ...arcs,
  ]
}

/** Along all members: below each row, or left of the column. */
function bus(points: readonly Point[], { card, isColumn }: Scene): string {
  if (isColumn) {
    const ys = points.map(({ y }) => y)
    return `M${(points[0]?.x ?? 0) - card.width / 2 - busRoom} ${Math.min(...ys)}V${Math.max(...ys)}`
  }
  const left = Math.min(...points.map(({ x }) => x)) - card.width / 2 - busRoom
  const rows = [...Map.groupBy(points, ({ y }) => y)].map(([y, row]) => {
    const xs = row.map(({ x }) => x)
    return { y: y + card.height / 2 + busRoom, from: Math.min(...xs), to: Math.max(...xs) }
  })
  const [first, last] = [rows[0], rows.at(-1)]
  const between = rows.length > 1 ? `M${first?.from} ${first?.y}H${left}V${last?.y}H${last?.from}` : ''
  return rows.map(({ y, from, to }) => `M${from} ${y}H${to}`).join('') + between
}

function toMembers(
  { nodes }: Pick<TopologyView, 'nodes'>,
  members: readonly TopologyNode[],
  { positions, boxes, card, isColumn }: Scene,
): Link[] {
  return nodes
    .filter(({ kind }) => kind !== 'member')
    .flatMap((node) => {
      // One that is cut off follows nobody: its line ends at the first that it could follow.
      const target = members.find(({ id }) => id === node.follows) ?? members[0]
      const [from, to] = [positions.get(node.id), positions.get(target?.id ?? '')]
      if (target === undefined || from === undefined || to === undefined) return []
      const state = node.state === 'online' ? 'open' : 'closed'
      let d = `M${from.x} ${from.y}L${to.x} ${to.y}`
      if (isColumn) {
        const lane = corner + members.indexOf(target) * laneStep
        const [x, end] = [from.x - card.width / 2, to.x - card.width / 2]
        d = `M${x} ${from.y}H${lane + corner}Q${lane} ${from.y} ${lane} ${from.y - corner}V${to.y + corner}Q${lane} ${to.y} ${lane + corner} ${to.y}H${end}`
      } else if (boxes.length > 0) {
        const shift = card.width / 2 - tieRoom
        const [upper, lower] = from.y > to.y ? [to, from] : [from, to]
        const [a, b] = [upper.x + shift, lower.x + shift]
        // Upright past the name of the lower one's network.
        const [start, end] = [upper.y + card.height / 2, topOf(lower, boxes)]
        const half = (start + end) / 2
        d = `M${a} ${start}C${a} ${half} ${b} ${half} ${b} ${end}V${lower.y - card.height / 2}`
      }
      return [{ key: node.id, d, state, ends: [node.id, target.id] as [string, string] }]
    })
}

/** Upper edge of the network that a node stands in. */
const topOf = ({ x, y }: Point, boxes: readonly Box[]): number =>
  boxes.find((box) => x > box.x && x < box.x + box.width && y > box.y && y < box.y + box.height)?.y ?? y
