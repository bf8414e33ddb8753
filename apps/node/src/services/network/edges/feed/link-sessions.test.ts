import { expect, test } from 'vitest'
import { systemActor } from '../../../../state/commands.ts'
import { idOf, TestMachine } from '../../../../state/machine-fixture.ts'
import { isNewerThan } from '../link/read-only-link.ts'
import { edgeId, TestEdge } from './replicator-fixture.ts'

const session = idOf('s', 1)

function facility() {
  const core = new TestMachine().setUp().populate()
  core.control('edge.invite', {
    id: edgeId,
    name: 'gate',
    hash: 'gate',
    lifeMs: 9e9,
    channels: null,
    days: null,
  })
  core.db.exec('UPDATE edge SET isGateway = 1')
  core.restart()
  return core
}

function withUnrecorded(core: TestMachine) {
  const edge = new TestEdge(core)
  edge.follow(100)
  edge.addUnrecorded(session)
  edge.follow(100)
  edge.cut()
  return edge
}

const sessionsAt = ({ machine }: TestEdge) => machine.db.prepare('SELECT id FROM session').pluck().all()

test('a gateway reports an unrecorded session on each link until it is recorded, and keeps it through a full copy', () => {
  using core = facility()
  using edge = withUnrecorded(core)
  edge.follow(100, 'another version')
  expect(edge.state.place().unrecorded).toEqual([core.machine.directory.sessions.get(session)?.tokenHash])
  core.control('edge.shown', { edge: edgeId, session }, systemActor)
  edge.follow(100)
  expect([sessionsAt(edge), edge.state.place().unrecorded]).toEqual([[session], undefined])
})

test('an unrecorded session that ends between 2 links ends at the gateway', () => {
  using core = facility()
  using edge = withUnrecorded(core)
  expect(sessionsAt(edge)).toEqual([session])
  core.control('session.end', { id: session, reason: 'signed out' })
  edge.follow(100)
  expect(sessionsAt(edge)).toEqual([])
})

test('a read-only node replicates only to a site that has nothing newer', () => {
  using core = facility()
  using edge = new TestEdge(core)
  edge.follow(100)
  const [position, node] = [edge.state.place(), { log: core.machine, directory: core.machine.directory }]
  expect(isNewerThan(position, node)).toBe(false)
  core.control('person.suspend', { id: idOf('p', 2) })
  expect(isNewerThan(position, node)).toBe(true)
  // A site's index lags behind its entries while it waits for receipts.
  expect(isNewerThan({ ...position, heads: [[1, 99]] }, node)).toBe(false)
})
