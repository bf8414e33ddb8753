import { expect, test, vi } from 'vitest'
import * as z from 'zod'
import { nodeIdOf, TestPeer } from '../../peer/peer-fixture.ts'
import type { Actor } from '../../state/commands.ts'
import { actorSchema, leaderCall, memberCall, nodeCall, noInput, noResult } from './definition.ts'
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
  const read = calls.handle(nodeCall('read', noInput, z.string()), () => 'local')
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

/** 2 members on a real peer link. The second is the leader. */
async function members() {
  const [a, b] = [nodeIdOf(1), nodeIdOf(2)]
  const directory = { nodes: new Map(), edges: new Map() }
  const callsOf = (nodeId: string) =>
    new NodeCalls({ folder: { identity: { nodeId, nodeName: nodeId } }, directory } as never)
  const [caller, leader] = [callsOf(a), callsOf(b)]
  const stack = new AsyncDisposableStack()
  const own = stack.use(await TestPeer.start(1))
  const other = stack.use(await TestPeer.start(2, { server: { calls: leader.forMembers } })).knows(own)
  directory.nodes.set(b, { id: b, name: 'b', version: '0.6.0', ...other.address })
  caller.useCluster({
    peers: () => [other.address],
    leader: () => directory.nodes.get(b),
    clientOf: () => own.clientOf(other),
    log: { reason: null },
  })
  return Object.assign(stack, { caller, leader, other })
}

test('a leader call carries its sender and the whole actor, and a transport failure is no-quorum', async () => {
  await using pair = await members()
  const echo = leaderCall('echo', actorSchema, z.tuple([actorSchema, z.string()]))
  pair.leader.handle(echo, async (actor, from): Promise<[Actor, string]> => [actor, from.nodeId])
  const actor = { id: 'p_1', name: 'ann', remote: '', grant: 'g_1' }
  expect(await pair.caller.callLeader(echo, actor)).toEqual({
    result: [actor, nodeIdOf(1)],
    by: { nodeId: nodeIdOf(2), nodeName: 'b', forwarded: true },
  })
  pair.other.members.clear()
  await expect(pair.caller.callLeader(echo, actor)).rejects.toMatchObject({ code: 'no-quorum' })
})

test('a call fails for an invalid input, an unknown name or an invalid result', async () => {
  await using pair = await members()
  const count = memberCall('count', z.string(), z.int())
  const handler = vi.fn(() => 0.5)
  pair.leader.handle(count, handler)
  await expect(pair.caller.call(count, 'b', 1 as never)).rejects.toMatchObject({ code: 'bad-request' })
  await expect(pair.caller.call({ ...count, name: 'other' }, 'b', '')).rejects.toMatchObject({
    code: 'not-found',
  })
  expect(handler).not.toHaveBeenCalled()
  await expect(pair.caller.call(count, 'b', '')).rejects.toThrow('invalid reply to count')
})

test('the envelope of node calls reaches no member or leader call', async () => {
  await using pair = await members()
  for (const call of [memberCall('key', noInput, noResult), leaderCall('invite', noInput, noResult)]) {
    pair.leader.handle(call, () => 'secret')
    await expect(pair.leader.answer(call.name, {})).rejects.toMatchObject({ code: 'not-found' })
  }
})
