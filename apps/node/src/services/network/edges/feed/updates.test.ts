import { expect, test, vi } from 'vitest'
import type { WireRecord } from '../../../../edge/link/protocol.ts'
import { systemActor } from '../../../../state/commands.ts'
import { idOf, TestMachine } from '../../../../state/machine-fixture.ts'
import { positionSchema } from '../link/link-handshake.ts'
import { edgeId, inviteEdge, TestEdge } from './replicator-fixture.ts'

const values = [idOf('p', 2), 'm1', idOf('c', 1), '**Pump 3**', 0, 1, 'far', null, 'markdown', '{"t":"send"}']

/** A user who has signed in at the edge node has 1 undelivered message. */
function facility(): TestMachine {
  const core = new TestMachine().setUp().populate()
  core.machine.startRun('run')
  inviteEdge(core)
  core.control('edge.shown', { edge: edgeId, session: idOf('s', 1) }, systemActor)
  core.db.prepare(`INSERT INTO set_aside VALUES (${values.map(() => '?')})`).run(values)
  return core
}

const stored = ({ machine }: TestEdge) => machine.db.prepare('SELECT * FROM set_aside').raw().all()

test('regression: an undelivered message has its format and operation at the edge node', () => {
  using core = facility()
  using edge = new TestEdge(core)
  edge.follow(100)
  expect(stored(edge)).toEqual([values])
})

test('an edge node receives 1 full copy after its update', () => {
  using core = facility()
  using edge = new TestEdge(core)
  const position = edge.state.place.bind(edge.state)
  const store = vi.spyOn(edge.state, 'store')
  const connect = (edgeVersion: string) => {
    edge.state.place = () => positionSchema.parse({ t: 'place', place: { ...position(), edgeVersion } }).place
    store.mockClear()
    edge.cut()
    edge.follow(100)
    return store.mock.calls.flat(2).flatMap(({ records = [] }) => records)
  }
  for (const version of ['0.5.0', '0.6.0']) {
    expect(connect(version)).toContainEqual(['set_aside', values])
    expect(connect(version)).toEqual([])
  }
})

test('an edge node skips the tables and columns of a newer core', () => {
  using core = facility()
  using edge = new TestEdge(core)
  const records = [
    ['poll', ['id']],
    ['gone', 'poll', 'id'],
    ['set_aside', [...values, 'extra']],
  ] as WireRecord[]
  edge.state.store([{ t: 'state', at: 1, records }])
  expect(stored(edge)).toEqual([values])
})

test('regression: a full copy keeps the device with which a signed-out user signs in during an outage', () => {
  using core = facility()
  using edge = new TestEdge(core)
  const devices = () =>
    edge.machine.db.prepare("SELECT id FROM device WHERE status = 'approved'").pluck().all()
  // User 3 has never signed in at the edge node.
  for (const no of [2, 3])
    core.control('device.enrol', {
      id: idOf('d', no),
      personId: idOf('p', no),
      name: 'tablet',
      platform: '',
      thumbprint: `t${no}`,
      publicKey: '{}',
      certificate: { pem: '', serial: `${no}`, expiresAt: 9e12 },
    })
  edge.follow(100)
  core.control('session.end', { id: idOf('s', 1) })
  edge.follow(100)
  expect(edge.machine.db.prepare('SELECT id FROM session').all()).toEqual([])
  expect(devices()).toEqual([idOf('d', 2)])
  edge.cut()
  edge.follow(100, 'another version')
  expect(devices()).toEqual([idOf('d', 2)])
  core.control('device.revoke', { id: idOf('d', 2), reason: '' })
  edge.follow(100)
  expect(devices()).toEqual([])
})
