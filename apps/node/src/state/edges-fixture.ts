/** Commands about edge nodes, for property tests. */
import * as fc from 'fast-check'
import { idOf } from './machine-fixture.ts'

const pick = (prefix: string, count: number) => fc.integer({ min: 1, max: count }).map((n) => idOf(prefix, n))
const edgeId = pick('e', 2)
/** A command of somebody, as it comes here or through an edge node. */
export const orThroughEdge = (command: fc.Arbitrary<unknown[]>) =>
  fc.oneof(
    command,
    fc.tuple(command, fc.integer({ min: 1, max: 2 })).map(([fields, edgeNo]) => [...fields, edgeNo]),
  )
const hash = fc.constantFrom('t1', 't2', 't3')
const lifeMs = fc.constantFrom(1_000_000, 1_000_000, 'x')

export const edgePayloads = {
  'edge.invite': fc.record({
    id: edgeId,
    name: fc.constantFrom('pier', 'ship'),
    hash,
    channels: fc.option(fc.uniqueArray(pick('c', 4), { maxLength: 2 })),
    groups: fc.option(fc.uniqueArray(pick('g', 2), { maxLength: 2 })),
    days: fc.option(fc.integer({ min: 1, max: 30 })),
    isRelay: fc.boolean(),
    isGateway: fc.boolean(),
    lifeMs,
  }),
  'edge.join': fc.record({
    hash,
    key: fc.constantFrom('a'.repeat(43), 'b'.repeat(43), 'x'),
    version: fc.constant('0.2.0'),
    names: fc.constantFrom([], ['10.2.0.5', 'gate']),
  }),
  'edge.met': fc.record({
    id: edgeId,
    node: fc.constantFrom('n_1', 'n_2'),
    isOpen: fc.boolean(),
    closedAt: fc.constantFrom(undefined, 0, 9e15, 'x'),
    version: fc.constant('0.2.0'),
    remote: fc.constantFrom('', '10.0.0.7'),
  }),
  'edge.shown': fc.record({ edge: edgeId, session: pick('s', 4) }),
  'edge.offlineUsers': fc.record({
    id: edgeId,
    report: fc.constant({ leaseHours: 72, users: [[2, 1, 1, 0]] }),
  }),
  'edge.line': fc.record({
    id: edgeId,
    line: fc.constantFrom({ kbits: 64, hourlyKb: { text: null, marks: 100, files: 5000 } }, {}, 'x'),
  }),
  'edge.remove': fc.record(
    { id: edgeId, isLost: fc.boolean(), since: fc.constantFrom(null, 0, 1005, 'x') },
    { requiredKeys: ['id', 'isLost'] },
  ),
  'topology.arrange': fc.record({
    version: fc.integer({ min: 0, max: 2 }),
    places: fc.dictionary(edgeId, fc.tuple(fc.constantFrom(0, 0.5, 2), fc.constantFrom(0, 1))),
    networks: fc.dictionary(fc.constantFrom('10.0.0.0/24'), fc.constant('Pier')),
  }),
  'topology.setPicture': fc.record({
    picture: fc.option(fc.constant({ type: 'image/png', data: 'AAAA', width: 4, height: 3 } as const)),
  }),
}
