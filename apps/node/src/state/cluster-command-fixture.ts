/** Payloads of the commands about the nodes of a cluster and their updates. */
import * as fc from 'fast-check'
import { rotationEvents } from './rotation.ts'
import { authority, byId, channelId, hash, line, nodeId, pick, retentionMs } from './value-fixture.ts'

export const clusterPayloads = {
  'sharedAddress.set': fc.record({
    shared: fc.constantFrom(null, { address: '10.0.0.50', prefix: 24 }, { address: 'x', prefix: 24 }),
  }),
  'sharedAddress.test': fc.record({ node: fc.constant('node1') }),
  'node.add': fc.record({
    id: nodeId,
    name: fc.constantFrom('node1', 'node2', 'node3'),
    address: fc.constantFrom('10.0.0.2', '10.0.0.3'),
    httpsPort: fc.constant(7443),
    peerPort: fc.constant(7444),
    raftPort: fc.constant(7446),
    version: fc.constant('0.1.0'),
    invitation: hash,
  }),
  'node.update': fc.record(
    { id: nodeId, address: fc.constant('10.0.0.9'), memberId: hash, raftPort: fc.constantFrom(7446, 'x') },
    { requiredKeys: ['id'] },
  ),
  'node.pinKey': fc.record({ id: nodeId, key: fc.constantFrom('aa'.repeat(32), 'bb'.repeat(32), 'x') }),
  'node.remove': fc.record({ id: nodeId, reason: line }),
  'interconnect.begin': fc.record({ id: authority, urgent: fc.boolean() }),
  'interconnect.step': fc.record({
    id: authority,
    node: nodeId,
    event: fc.constantFrom(...rotationEvents, 'toString' as 'miss'),
  }),
  'interconnect.hurry': fc.record({ id: authority }),
  'interconnect.end': fc.record({ id: authority }),
  'invitation.create': fc.record({ id: pick('iv', 4), hash, lifeMs: fc.constantFrom(-1, retentionMs, 'x') }),
  'invitation.forKey': fc.record({
    id: pick('iv', 4),
    hash,
    lifeMs: fc.constantFrom(-1, retentionMs, 'x'),
    address: line,
  }),
  'invitation.revoke': byId(pick('iv', 4)),
  'cluster.created': fc.record({ generation: line, node: nodeId }),
  'cluster.recovered': fc.record({ generation: line, node: nodeId, index: fc.nat(), knownLoss: fc.nat() }),
  'cluster.noted': fc.record({
    node: nodeId,
    action: fc.constantFrom('diverged', 'else'),
    detail: fc.constant({}),
  }),
  'cluster.leftOut': fc.record({
    id: hash,
    node: nodeId,
    lost: fc.dictionary(channelId, fc.tuple(fc.integer({ min: 1, max: 50 }), fc.nat()), { maxKeys: 2 }),
  }),
}

/** The nodes of the facility as they mostly are, so that a rollout now and then begins and goes on. */
const rolloutId = fc.constantFrom('ro_1', 'ro_1', 'ro_1', 'ro_2')
export const rolloutPayloads = {
  'rollout.begin': fc.record({
    id: rolloutId,
    bundle: hash,
    bytes: fc.nat(),
    version: fc.constant('0.2.0'),
    source: nodeId,
    by: line,
    again: fc.boolean(),
    allowPause: fc.boolean(),
    nodes: fc.oneof(
      { weight: 4, arbitrary: fc.constantFrom(['n_1', 'n_2'], ['n_1', 'n_2', 'n_3']) },
      { weight: 1, arbitrary: fc.array(nodeId, { maxLength: 3 }) },
    ),
  }),
  'rollout.step': fc.record({
    id: rolloutId,
    node: nodeId,
    event: fc.constantFrom('ask', 'confirm', 'fail'),
    reason: fc.option(line),
  }),
  'rollout.wait': fc.record({ id: rolloutId, waits: fc.option(line) }),
  'rollout.stop': fc.record({ id: rolloutId, reason: line }),
}
