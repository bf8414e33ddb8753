import { expect, test } from 'vitest'
import { idOf, TestMachine } from '../../../../state/machine-fixture.ts'
import { readSetting } from '../../../../state/settings/settings.ts'
import { inviteEdge, TestEdge } from './replicator-fixture.ts'

const [role, anna, ben] = [idOf('dr', 1), idOf('p', 2), idOf('p', 3)]

test('an edge node of 0.4.0 gets no plan that a cover changes, and gets both after its update', () => {
  using core = new TestMachine().setUp().populate()
  const shifts = [{ days: ['mon'], from: '06:00', to: '18:00', people: [anna] }]
  const created = { id: role, name: 'Duty', handle: 'duty', channel: idOf('c', 1), timeZone: 'UTC' }
  inviteEdge(core)
  core.control('duty.create', { ...created, ringFirst: true })
  core.control('duty.update', { role, changes: { shifts } })
  using edge = new TestEdge(core)
  const place = edge.state.place.bind(edge.state)
  const replicated = () => {
    edge.cut()
    edge.follow(100)
    return readSetting(edge.machine.db, `duty.role.${role}`)
  }
  edge.state.place = () => ({ ...place(), edgeVersion: '0.4.0' })
  expect(replicated()).toMatchObject({ shifts })
  core.control('duty.addCover', { role, id: 'a', people: [ben], replaces: anna, from: 0, until: 9e12 })
  expect(replicated()).toMatchObject({ shifts: [], overrides: [] })
  edge.state.place = place
  expect(replicated()).toMatchObject({ shifts, overrides: [{ replaces: anna }] })
})
