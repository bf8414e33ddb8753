import type { ClusterAdmit } from '@holdfast/api/contract/cluster'
import { expect, onTestFinished, test, vi } from 'vitest'
import type { Authority } from '../../data/authority.ts'
import { EtcdError } from '../../log/etcd/errors.ts'
import { version as ownVersion } from '../../platform/version.ts'
import { createKeyPair } from '../../trust/ca.ts'
import { publicKeyText } from '../../trust/certificates.ts'
import type { ClusterNode } from '../cluster-node.ts'
import { assertOwnPlace, Members } from './members.ts'

/** The leader n_1 of three voters, whose etcd adds no member until it has restarted. */
function leader(away: string[], version = ownVersion) {
  const publicKey = publicKeyText(createKeyPair().publicKey)
  vi.useFakeTimers()
  onTestFinished(() => void vi.useRealTimers())
  const ids = ['n_1', 'n_2', 'n_3']
  const nodes = ids.map((id, i) => ({ id, name: `node${i + 1}`, address: `10.0.0.${i + 1}`, raftPort: 7446 }))
  const etcdMembers = ids.map((id) => ({ id, name: id, learner: false, peerUrls: [] }))
  const isThere = (id: string) => !away.includes(id)
  const restartEtcd = vi.fn(async () => {})
  const propose = vi.fn(async (_command: string) => {})
  const addLearner = async (url: string) => {
    if (restartEtcd.mock.calls.length === 0) throw new EtcdError(14, 'etcdserver: unhealthy cluster')
    return [{ id: 'new', name: '', learner: true, peerUrls: [url] }]
  }
  const log = {
    restartEtcd,
    client: { members: async () => etcdMembers, addLearner },
    reports: { alive: isThere },
    chains: { disagreements: () => new Map() },
  }
  const cluster = { nodeId: 'n_1', commonVersion: '0.2.0', nodes, etcdMembers, attendance: { isThere }, log }
  const directory = { nodes: new Map(nodes.map((node) => [node.id, node])) }
  const core = { directory, proposer: { propose }, folder: { interconnect: null } }
  const members = new Members(core as unknown as Authority, cluster as unknown as ClusterNode)
  const candidate: ClusterAdmit = {
    ...{ secret: 'secret', nodeId: 'n_4', nodeName: 'node4', version, publicKey, webKey: publicKey },
    ...{ address: '10.0.0.4', httpsPort: 7443, peerPort: 7444, raftPort: 7446 },
  }
  return {
    restartEtcd,
    /** What was written into the log, and how it ended; this leader has no keys to give. */
    admit: async () => {
      const ended = members.admit(candidate, '10.0.0.4').catch((error: unknown) => error)
      await vi.runAllTimersAsync()
      return { end: await ended, commands: propose.mock.calls.map(([command]) => command) }
    },
  }
}

test('regression: while a voter is away a new node is told to wait, and keeps its invitation', async () => {
  expect(await leader(['n_3']).admit()).toMatchObject({
    end: { code: 'busy', message: expect.stringContaining('node3 is unavailable') },
    commands: [],
  })
})

test('a node that is too old cannot join, even while a member is recorded with its version', async () => {
  expect(await leader([], '0.2.0').admit()).toMatchObject({
    end: { code: 'conflict', message: expect.stringContaining('node4 runs version 0.2.0, which is too old') },
    commands: [],
  })
})

test('regression: a new node is added after the restart of an etcd that took voters for away', async () => {
  const { admit, restartEtcd } = leader([])
  expect((await admit()).commands).toEqual(['node.add', 'node.pinKey', 'node.update'])
  expect(restartEtcd).toHaveBeenCalledOnce()
})

test('regression: of two members that join again, the first is not told of the one that etcd has removed', async () => {
  const url = (n: number) => `https://10.0.0.${n}:7446`
  const nodes = [1, 2, 3, 4, 5].map((n) => ({
    id: `n_${n}`,
    address: `10.0.0.${n}`,
    raftPort: 7446,
    peerPort: 7444,
  }))
  const etcdMembers = [1, 2, 3].map((n) => ({
    id: `${n}`,
    name: `n_${n}`,
    learner: false,
    peerUrls: [url(n)],
  }))
  const addLearner = async (at: string) => [
    ...etcdMembers,
    { id: '6', name: '', learner: true, peerUrls: [at] },
  ]
  const log = {
    client: { members: async () => etcdMembers, addLearner },
    reports: { alive: () => false, remove: async () => {} },
    chains: { forget: () => {} },
  }
  const cluster = { etcdMembers, attendance: { isThere: () => true }, log }
  const directory = { nodes: new Map(nodes.map((node) => [node.id, node])) }
  const core = { directory, proposer: { propose: async () => {} } }
  const members = new Members(core as unknown as Authority, cluster as unknown as ClusterNode)
  const { initialCluster, peers } = await members.rejoin('n_5')
  expect(initialCluster).toBe([1, 2, 3, 5].map((n) => `n_${n}=${url(n)}`).join(','))
  expect(peers).toHaveLength(5)
})

test('a member is not moved to where another one is; ports of their own tell two on one machine apart', () => {
  const nodes = [
    { id: 'n_1', name: 'node1', address: '10.0.0.1', raftPort: 7446 },
    { id: 'n_2', name: 'node2', address: '10.0.0.2', raftPort: 7446 },
  ]
  const move = (raftPort: number, address: string) => () =>
    assertOwnPlace(nodes, { id: 'n_2', raftPort }, address)
  expect(move(7446, '10.0.0.1')).toThrow('The node node1 already uses 10.0.0.1; nothing was changed.')
  expect(move(7446, '10.0.0.2')).not.toThrow()
  expect(move(7456, '10.0.0.1')).not.toThrow()
  expect(move(7446, '10.0.0.3')).not.toThrow()
})
