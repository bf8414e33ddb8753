import { expect, test } from 'vitest'
import * as z from 'zod'
import { NodeCalls } from './node-calls.ts'

test('an edge node answers to its directory entry, and a member keeps a name that both have', async () => {
  const calls = new NodeCalls({
    folder: { identity: { nodeId: 'n_2', nodeName: 'holdfast' } },
    directory: {
      nodes: new Map([['n_1', { id: 'n_1', name: 'holdfast' }]]),
      edges: new Map([['e_1', { id: 'e_1', name: 'pier' }]]),
    },
  } as unknown as ConstructorParameters<typeof NodeCalls>[0])
  calls.identifyAsEdge('e_1')
  const read = calls.define('read', z.object({}), () => 'local')
  expect(calls.find(undefined)).toEqual({ id: 'e_1', name: 'pier' })
  for (const node of [undefined, 'pier', 'e_1', 'n_2']) expect(await read(node, {})).toBe('local')
  await expect(read('holdfast', {})).rejects.toThrow('cannot be reached')
})

test('a name that a member and an edge node share selects neither', () => {
  const calls = new NodeCalls({
    folder: { identity: { nodeId: 'n_1', nodeName: 'pier' } },
    directory: {
      nodes: new Map([['n_1', { id: 'n_1', name: 'pier' }]]),
      edges: new Map([['e_1', { id: 'e_1', name: 'pier' }]]),
    },
  } as unknown as ConstructorParameters<typeof NodeCalls>[0])
  expect(() => calls.find('pier')).toThrow('--node n_1 or --node e_1')
  expect([calls.find('n_1').id, calls.find('e_1').id]).toEqual(['n_1', 'e_1'])
})
