import { expect, test } from 'vitest'
import { clusterSockets, ListenAddresses } from './listen-addresses.ts'

const own = ['127.0.0.1', '::1', '10.0.0.1', '10.9.0.1', 'fd00::1']

test.each([
  ['all addresses', '::', ['10.0.0.1'], ['::'], ['0.0.0.0']],
  ['all addresses, in an IPv6 cluster', '::', ['fd00::1'], ['::'], ['::']],
  ['the cluster address', '10.0.0.1', ['10.0.0.1'], ['10.0.0.1'], ['10.0.0.1']],
  ['an address behind NAT', '10.0.0.1', ['192.0.2.7'], ['10.0.0.1'], ['10.0.0.1']],
  ['another local address', '127.0.0.1', ['10.0.0.1'], ['127.0.0.1', '10.0.0.1'], ['127.0.0.1', '10.0.0.1']],
  ['IPv4 only', '0.0.0.0', ['10.0.0.1'], ['0.0.0.0'], ['10.0.0.1']],
  ['IPv4 only, behind NAT', '0.0.0.0', ['192.0.2.7'], ['0.0.0.0'], ['127.0.0.1', '10.0.0.1', '10.9.0.1']],
  ['IPv4 only, in an IPv6 cluster', '0.0.0.0', ['fd00::1'], ['0.0.0.0', 'fd00::1'], ['fd00::1']],
])('a member whose host is %s stays reachable for the others', (_, host, cluster, peerLink, raft) => {
  expect(clusterSockets(host, cluster, own)).toEqual({ peerLink, raft })
})

test('a host name is resolved, because etcd listens only on IP addresses', async () => {
  const { raft } = (await ListenAddresses.resolve('localhost', '192.0.2.7')).atStart
  expect(raft).toEqual([expect.stringMatching(/^(127\.0\.0\.1|::1)$/)])
})
