import { expect, test } from 'vitest'
import { systemActor } from '../../../../state/commands.ts'
import { idOf, TestMachine } from '../../../../state/machine-fixture.ts'
import { edgeId, inviteEdge, TestEdge } from './replicator-fixture.ts'

/** Anna (2) has signed in at the edge node, Ben (3) has not. Both have a favourite. */
function facility(): TestMachine {
  const core = new TestMachine().setUp().populate()
  inviteEdge(core)
  const fields = { target: null, body: '', priority: 0, data: { favourite: true } }
  core.apply([2, 3].map((personNo) => [6, 1, personNo, 'op', 'prefer', fields]))
  core.control('edge.shown', { edge: edgeId, session: idOf('s', 1) }, systemActor)
  return core
}
const owners = ({ machine }: TestEdge) => machine.db.prepare('SELECT personId FROM preference').pluck().all()

test('an edge node has the preferences of its own users only, until they leave the channel', () => {
  using core = facility()
  using edge = new TestEdge(core)
  edge.follow(100)
  expect(owners(edge)).toEqual([idOf('p', 2)])
  edge.cut()
  edge.follow(100, 'another version')
  expect(owners(edge)).toEqual([idOf('p', 2)])
  edge.cut()
  core.control('channel.removeMembers', { id: idOf('c', 1), members: [idOf('p', 2)], groups: [] })
  edge.follow(100, 'another version')
  expect(owners(edge)).toEqual([])
})
