import { expect, test } from 'vitest'
import { nodesAt, referenceTo } from './node-rows.ts'

const [core, edge, other] = [
  { id: 'n_1', name: 'pier' },
  { id: 'e_1', name: 'pier' },
  { id: 'e_2', name: 'gate' },
]
const nodes = [core, edge, other]

test('nodes with the same name are told apart by their IDs', () => {
  expect(nodes.map((node) => referenceTo(node, nodes))).toEqual(['n_1', 'e_1', 'gate'])
  expect(nodesAt('pier', nodes)).toEqual([core, edge])
  expect(nodesAt('e_1', nodes)).toEqual([edge])
})
