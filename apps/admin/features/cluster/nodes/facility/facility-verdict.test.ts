import type { ClusterView } from '@holdfast/api/contract/cluster'
import type { EdgeView } from '@holdfast/api/contract/edges'
import type { TopologyView } from '@holdfast/api/contract/topology'
import { expect, test } from 'vitest'
import { cluster, member } from '../../membership/cluster-fixture.ts'
import { facilityNodes } from './facility-nodes.ts'
import { facilityVerdict } from './facility-verdict.ts'

const now = 120_000
const edge = (name: string, change: Partial<EdgeView>) =>
  ({ id: name, name, state: 'connected', since: 0, ...change }) as EdgeView
const down = [edge('pier', { state: 'cut' })]
const three = cluster([member('a', { leader: true }), member('b'), member('c')])
const single = cluster([member('a')], { mode: 'single' })

function judge(view: ClusterView, edges: EdgeView[] = [], topology?: TopologyView) {
  const { look, title, problems } = facilityVerdict(view, facilityNodes(view, edges, topology, now))
  return [look, title, ...problems.map(({ subject }) => subject)]
}

test('the list has core nodes, sites, relays and invitations, even without the topology', () => {
  const edges = [
    ...down,
    edge('gate', { isRelay: true }),
    edge('new', { state: 'invited', expiresAt: now + 1 }),
    edge('old', { state: 'invited', expiresAt: now }),
  ]
  expect(facilityNodes(three, edges, undefined, now).map(({ role, text }) => `${role}: ${text}`)).toEqual([
    'Leader: Online',
    'Follower: Online',
    'Follower: Online',
    'Edge node: Link down for 2 min',
    'Relay: Online',
    'Edge node: Invited',
    'Edge node: Never joined',
  ])
})

test('a single node is online unless it is read-only or a link is down', () => {
  expect(judge(single, [edge('new', { state: 'invited' })])).toEqual(['success', 'Online'])
  expect(judge({ ...single, writable: false })).toEqual(['danger', 'Read-only'])
  expect(judge(single, down)).toEqual(['danger', '1 link is down'])
})

test('the most severe finding is the headline and hides no other', () => {
  expect(judge(cluster([member('a')]), down)).toEqual(['danger', '1 link is down', 'No fault tolerance'])
  expect(judge(cluster([member('a'), member('b', { state: 'unreachable' })]), down)).toEqual([
    'danger',
    'Read-only: the cluster rejects writes',
    '1 link is down',
    'b',
  ])
})

test('a closed port counts only if its node is online', () => {
  const topology = (state: string) =>
    ({
      nodes: [{ id: 'id-b', name: 'b', state, waiting: {} }],
      paths: [{ from: 'id-a', to: 'id-b', state: 'closed' }],
      drawing: { networks: {} },
    }) as TopologyView
  expect(judge(three, [], topology('online'))).toEqual(['warning', 'Blocked network paths'])
  expect(judge(three, [], topology('unreachable'))).not.toContain('Blocked network paths')
})
