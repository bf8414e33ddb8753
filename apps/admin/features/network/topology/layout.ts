/** Where the nodes stand in the drawing: by themselves around the members, or where somebody has put them. */
import type { DrawingView, TopologyNode } from '@holdfast/api/contract/topology'

export interface Point {
  x: number
  y: number
}

export interface Box extends Point {
  width: number
  height: number
  /** Key of the network. */
  network: string
  isCore: boolean
  /** Room for its name, which no line passes. */
  nameWidth: number
}

export interface Scene {
  width: number
  height: number
  /** The part that the picture covers, and where nodes can be put. */
  sheetHeight: number
  card: { width: number; height: number }
  /** Middles of the nodes, by id. */
  positions: Map<string, Point>
  /** Networks, where the drawing arranges itself. */
  boxes: Box[]
  /** One below the other, with the lines beside them. */
  isColumn: boolean
}

const height = 52
/** Cards are so wide that the members fit beside each other, within these bounds. */
const cardWidths = { least: 140, most: 208 }
const gap = 16
const padding = 14
/** Room for the name of a network. */
const titleHeight = 26
/** Margin of that name in its box. */
export const nameMargin = 8
/** In rows, lines meet a card so far from its right edge: the names of networks stand on the left. */
export const tieRoom = 20
/** Between the members and the others: the lines have to be told apart. */
const lineRoom = 40
/** Left of a column, where the lines are. */
const lanes = 34
/** Below this everything stands in one column. */
const columnWidth = 620
/** A sheet with places is never narrower; a phone scrolls it. */
const sheetWidth = 720
const sheetRatio = 9 / 16
/** A card on a sheet. */
const small = { width: 150, height: 48 }

/** Networks that no member is in say more of where an edge node stands. */
export function networkOf(node: TopologyNode, nodes: readonly TopologyNode[]): string {
  const coreNetworks = new Set(
    nodes.filter(({ kind }) => kind === 'member').flatMap(({ networks }) => networks),
  )
  const own = node.kind === 'member' ? undefined : node.networks.find((network) => !coreNetworks.has(network))
  return own ?? node.networks[0] ?? ''
}

interface Group {
  network: string
  nodes: TopologyNode[]
}

const groupsOf = (chosen: readonly TopologyNode[], all: readonly TopologyNode[]): Group[] =>
  [...Map.groupBy(chosen, (node) => networkOf(node, all))].map(([network, nodes]) => ({ network, nodes }))

/** @param isArranging on a phone a plan is too small for names: it is shown there only to put nodes into place */
export function layOut(
  nodes: readonly TopologyNode[],
  drawing: DrawingView,
  room: number,
  isArranging = false,
): Scene {
  const isPlaced = drawing.picture !== null || nodes.some(({ id }) => drawing.places[id] !== undefined)
  if (isPlaced && (isArranging || room >= columnWidth)) return onSheet(nodes, drawing, room)
  return room < columnWidth ? inColumn(nodes, room) : inRows(nodes, room)
}

/** The members in the middle, the others above and below: no line passes another node as long as two rows are enough. */
function inRows(nodes: readonly TopologyNode[], width: number): Scene {
  const positions = new Map<string, Point>()
  const boxes: Box[] = []
  const inner = width - 2 * padding + gap
  const wanted = Math.floor(inner / Math.max(1, ofKind(nodes, true).length)) - gap
  const card = { width: Math.max(cardWidths.least, Math.min(cardWidths.most, wanted)), height }
  const perRow = Math.max(1, Math.floor(inner / (card.width + gap)))
  const sizeOf = (count: number) => {
    const columns = Math.min(count, perRow)
    return {
      columns,
      width: columns * (card.width + gap) - gap + 2 * padding,
      height: Math.ceil(count / columns) * (card.height + gap) - gap + titleHeight + padding,
    }
  }
  const shelves = (groups: readonly Group[]): Group[][] => {
    const all: Group[][] = []
    let used = Number.POSITIVE_INFINITY
    for (const group of groups) {
      const { width: wanted } = sizeOf(group.nodes.length)
      if (used + wanted > width) {
        all.push([])
        used = 0
      }
      all.at(-1)?.push(group)
      used += wanted + gap
    }
    return all
  }
  const put = (shelf: readonly Group[], top: number): number => {
    const sizes = shelf.map((group) => sizeOf(group.nodes.length))
    const total = sizes.reduce((sum, size) => sum + size.width + gap, -gap)
    let left = (width - total) / 2
    for (const [i, { network, nodes: inside }] of shelf.entries()) {
      const size = sizes[i] ?? sizeOf(1)
      const nameWidth = padding + card.width - tieRoom - 2 * nameMargin
      boxes.push({
        network,
        isCore: inside[0]?.kind === 'member',
        x: left,
        y: top,
        width: size.width,
        height: size.height,
        nameWidth,
      })
      for (const [n, { id }] of inside.entries())
        positions.set(id, {
          x: left + padding + (n % size.columns) * (card.width + gap) + card.width / 2,
          y: top + titleHeight + Math.floor(n / size.columns) * (card.height + gap) + card.height / 2,
        })
      left += size.width + gap
    }
    return top + Math.max(...sizes.map((size) => size.height))
  }
  const members = shelves(groupsOf(ofKind(nodes, true), nodes))
  const others = shelves(groupsOf(ofKind(nodes, false), nodes))
  const above = others.splice(0, Math.floor(others.length / 2))
  let y = 0
  for (const [i, shelf] of [...above, ...members, ...others].entries()) {
    const isFirst = i === 0
    const isBesideMembers = i === above.length || i === above.length + members.length
    y = put(shelf, isFirst ? 0 : y + (isBesideMembers ? lineRoom : gap))
  }
  return { width, height: y, sheetHeight: y, card, positions, boxes, isColumn: false }
}

/** On a phone: each network over the whole width, the members first. */
function inColumn(nodes: readonly TopologyNode[], width: number): Scene {
  const positions = new Map<string, Point>()
  const boxes: Box[] = []
  const wide = { width: width - lanes - 2 * padding, height }
  let y = 0
  for (const { network, nodes: inside } of [
    ...groupsOf(ofKind(nodes, true), nodes),
    ...groupsOf(ofKind(nodes, false), nodes),
  ]) {
    const boxHeight = inside.length * (height + padding) + titleHeight
    const nameWidth = width - lanes - 2 * nameMargin
    boxes.push({
      network,
      isCore: inside[0]?.kind === 'member',
      x: lanes,
      y,
      width: width - lanes,
      height: boxHeight,
      nameWidth,
    })
    for (const [n, { id }] of inside.entries())
      positions.set(id, {
        x: lanes + padding + wide.width / 2,
        y: y + titleHeight + n * (height + padding) + height / 2,
      })
    y += boxHeight + gap
  }
  return { width, height: y - gap, sheetHeight: y - gap, card: wide, positions, boxes, isColumn: true }
}

const ofKind = (nodes: readonly TopologyNode[], isMember: boolean) =>
  nodes.filter(({ kind }) => (kind === 'member') === isMember)

/** On the picture or an empty sheet; who has no place stands below it. */
function onSheet(
  nodes: readonly TopologyNode[],
  { places: positions, picture }: DrawingView,
  room: number,
): Scene {
  const width = Math.max(room, sheetWidth)
  const sheetHeight = Math.round(width * (picture === null ? sheetRatio : picture.height / picture.width))
  const all = new Map<string, Point>()
  const perRow = Math.floor((width + gap) / (small.width + gap))
  let waiting = 0
  for (const { id } of nodes) {
    const place = positions[id]
    if (place === undefined) {
      all.set(id, {
        x: (waiting % perRow) * (small.width + gap) + small.width / 2,
        y: sheetHeight + gap + Math.floor(waiting / perRow) * (small.height + gap) + small.height / 2,
      })
      waiting += 1
    } else
      all.set(id, inside({ x: place[0] * width, y: place[1] * sheetHeight }, { width, height: sheetHeight }))
  }
  const below = Math.ceil(waiting / perRow) * (small.height + gap)
  return {
    width,
    height: sheetHeight + below,
    sheetHeight,
    card: small,
    positions: all,
    boxes: [],
    isColumn: false,
  }
}

/** So that the whole of a card is on the sheet. */
function inside({ x, y }: Point, sheet: { width: number; height: number }): Point {
  const within = (value: number, size: number, most: number) =>
    Math.min(Math.max(value, size / 2), most - size / 2)
  return { x: within(x, small.width, sheet.width), y: within(y, small.height, sheet.height) }
}

/** The drawing as it arranges itself, spread over the sheet, as places to begin with. */
export function initialPositions(nodes: readonly TopologyNode[]): DrawingView['places'] {
  const { positions } = inRows(nodes, sheetWidth)
  const all = [...positions.values()]
  const rows = [...new Set(all.map(({ y }) => y))].toSorted((a, b) => a - b)
  const left = Math.min(...all.map(({ x }) => x))
  const span = Math.max(...all.map(({ x }) => x)) - left
  const edge = small.width / 2 / sheetWidth
  return Object.fromEntries(
    [...positions].map(([id, { x, y }]) => [
      id,
      [span === 0 ? 0.5 : edge + ((x - left) / span) * (1 - 2 * edge), (rows.indexOf(y) + 0.5) / rows.length],
    ]),
  )
}
