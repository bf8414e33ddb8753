import { expect, test } from 'vitest'
import { systemActor } from '../../../../state/commands.ts'
import { idOf, TestMachine } from '../../../../state/machine-fixture.ts'
import { edgeId, TestEdge } from './replicator-fixture.ts'

test.each([
  ['channels', { channels: [idOf('c', 1)] }],
  ['groups', { channels: null, groups: [] }],
])("an edge node limited by %s gets the direct channels of the site's users, and no others", (_, scope) => {
  using core = new TestMachine().setUp().populate()
  core.control('edge.invite', { id: edgeId, name: 'far', hash: 'far', lifeMs: 9e9, days: null, ...scope })
  using edge = new TestEdge(core)
  const write = (from: number, to: number, body: string) => {
    const id = idOf('c', 10 * from + to)
    const actor = { id: idOf('p', from), name: '', remote: '' }
    core.control('channel.direct', { id, people: [actor.id, idOf('p', to)], retentionDays: null }, actor)
    const no = core.machine.directory.channels.get(id)?.no
    expect(core.apply([[0, no, from, body, body, 0, null]]).outcomes).toEqual([expect.any(Number)])
  }
  const replicated = () => {
    edge.follow(1000)
    return edge.machine.db.prepare("SELECT body FROM message WHERE body <> 'hello' ORDER BY 1").pluck().all()
  }
  // Person 2 is a member, with session 1 and device 1.
  write(3, 2, 'existing')
  write(3, 4, 'private')
  expect(replicated()).toEqual([])
  core.apply([[4, 'edge.shown', systemActor, { edge: edgeId, session: idOf('s', 1) }]])
  expect(replicated()).toEqual(['existing'])
  write(4, 2, 'new')
  expect(replicated()).toEqual(['existing', 'new'])

  core.control('session.end', { id: idOf('s', 1), reason: 'signed out' })
  edge.cut()
  write(3, 2, 'signed out')
  // No deletion would reach these copies any more.
  expect(replicated()).toEqual([])
  // With an approved device, the member can sign in during an outage.
  core.control('device.approve', {
    id: idOf('d', 1),
    certificate: { pem: 'pem', serial: '01', expiresAt: 1e15 },
  })
  edge.cut()
  expect(replicated()).toEqual(['existing', 'new', 'signed out'])
})
