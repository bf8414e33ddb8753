import type { DrawingView, TopologyNode } from '@holdfast/api/contract/topology'
import { describe, expect, test } from 'vitest'
import { initialPositions, layOut, nameMargin, type Scene } from './layout.ts'
import { linksOf } from './links.ts'

const node = (kind: TopologyNode['kind'], i: number, network = `10.${i}.0.0/24`): TopologyNode => ({
  ...{
    id: `${kind}${i}`,
    name: `${kind}-${i}`,
    kind,
    state: 'online',
    since: 0,
    isLeader: i === 1,
    address: '',
  },
  ...{ networks: [network], follows: null, delayMs: 1, waiting: { atHome: 0, there: 0 }, version: '' },
  testedAt: null,
})
const facility = (members: number, edges: number): TopologyNode[] => [
  ...Array.from({ length: members }, (_, i) => node('member', i + 1, '10.0.0.0/24')),
  // Some share a network.
  ...Array.from({ length: edges }, (_, i) => node('edge', i + 1, `10.${Math.floor(i / 2) + 1}.0.0/24`)),
]
const empty: DrawingView = { version: 0, places: {}, networks: {}, picture: null }

function faults({ width, height, card, positions }: Scene): string[] {
  const all = [...positions]
  return all.flatMap(([id, { x, y }], i) => {
    const isInside =
      x >= card.width / 2 &&
      x <= width - card.width / 2 &&
      y >= card.height / 2 &&
      y <= height - card.height / 2
    const over = all
      .slice(i + 1)
      .filter(([, other]) => Math.abs(other.x - x) < card.width && Math.abs(other.y - y) < card.height)
    return [...(isInside ? [] : [`${id} is outside`]), ...over.map(([other]) => `${id} covers ${other}`)]
  })
}

describe.each([
  [1, 0],
  [1, 1],
  [3, 4],
  [5, 12],
  [5, 60],
])('%i members and %i edge nodes', (members, edges) => {
  const nodes = facility(members, edges)
  test.each([320, 620, 900, 1400])('each has its place in %i px', (width) => {
    const scene = layOut(nodes, empty, width)
    expect(scene.positions.size).toBe(nodes.length)
    expect(faults(scene)).toEqual([])
  })
  test('those without a place stand below the picture', () => {
    const picture = { version: 1, width: 400, height: 300 }
    const positions = { member1: [1, 0] as [number, number] }
    expect(faults(layOut(nodes, { ...empty, places: positions, picture }, 900))).toEqual([])
  })
})

/** Points along a path of lines and cubic curves with absolute coordinates. */
function pointsOf(d: string): [number, number][] {
  const points: [number, number][] = []
  let [x, y] = [0, 0]
  for (const [, command = '', text = ''] of d.matchAll(/([MVHLCQ])([^MVHLCQ]*)/g)) {
    const numbers = text.trim().split(' ').map(Number)
    const [a = 0, b = 0, c = 0, e = 0] = numbers
    const [endX, endY] =
      command === 'V' ? [x, a] : command === 'H' ? [a, y] : (numbers.slice(-2) as [number, number])
    const isCurve = command === 'C'
    for (let t = 0; t <= 1; t += 0.02) {
      const mix = (p0: number, p1: number, p2: number, p3: number) =>
        isCurve
          ? (1 - t) ** 3 * p0 + 3 * (1 - t) ** 2 * t * p1 + 3 * (1 - t) * t * t * p2 + t ** 3 * p3
          : p0 + t * (p3 - p0)
      if (command !== 'M') points.push([mix(x, a, c, endX), mix(y, b, e, endY)])
    }
    ;[x, y] = [endX, endY]
  }
  return points
}

test.each([
  [1, 1],
  [1, 3],
  [3, 4],
])('no line passes the name of a network: %i members, %i edge nodes', (members, edges) => {
  const nodes = facility(members, edges)
  for (const width of [320, 900, 1400]) {
    const scene = layOut(nodes, empty, width)
    const names = scene.boxes.map((box) => ({ ...box, x: box.x + nameMargin }))
    for (const { key, d } of linksOf({ nodes, paths: [] }, scene))
      for (const [x, y] of pointsOf(d))
        for (const name of names)
          if (x > name.x && x < name.x + name.nameWidth && y > name.y && y < name.y + 24)
            expect.unreachable(`the line ${key} passes ${name.network} in ${width} px`)
  }
})

test('who begins to arrange finds the nodes where they were', () => {
  const nodes = facility(5, 12)
  for (const room of [320, 860, 1400])
    expect(faults(layOut(nodes, { ...empty, places: initialPositions(nodes) }, room, true))).toEqual([])
})
