import { expect, test } from 'vitest'
import { idOf, TestMachine } from '../../../../state/machine-fixture.ts'
import { edgeId, TestEdge } from './replicator-fixture.ts'

const [id, anna, ben] = [idOf('g', 9), idOf('p', 2), idOf('p', 3)]

function facility(): TestMachine {
  const core = new TestMachine().setUp().populate()
  const scope = { channels: null, days: null }
  core.control('edge.invite', { id: edgeId, name: 'far', hash: 'far', lifeMs: 9e9, ...scope })
  core.control('group.create', { id, name: 'night', description: '', members: [anna] })
  return core
}
const members = ({ machine }: TestEdge) =>
  machine.db.prepare('SELECT personId FROM group_member WHERE groupId = ? ORDER BY 1').pluck().all(id)

test.each(['1', 'another version'])(
  'an edge node follows the groups, with a core of version %s',
  (version) => {
    using core = facility()
    using edge = new TestEdge(core)
    edge.follow(100)
    expect(members(edge)).toEqual([anna])
    edge.cut()
    core.control('group.addMembers', { id, members: [ben] })
    core.control('group.removeMembers', { id, members: [anna] })
    edge.follow(100, version)
    expect(members(edge)).toEqual([ben])
    edge.cut()
    core.control('group.remove', { id })
    edge.follow(100)
    expect(members(edge)).toEqual([])
  },
)
