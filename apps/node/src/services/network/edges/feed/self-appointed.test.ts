import { expect, test } from 'vitest'
import { idOf, TestMachine } from '../../../../state/machine-fixture.ts'
import { inviteEdge, TestEdge } from './replicator-fixture.ts'

test('an edge node knows whether a manager is self-appointed', () => {
  using core = new TestMachine().setUp().populate()
  const cara = { id: idOf('p', 4), name: 'cara', remote: '' }
  const appointment = { id: idOf('c', 1), person: cara.id, role: 'manager' }
  inviteEdge(core)
  core.control('channel.setMemberRole', appointment, cara)
  using edge = new TestEdge(core)
  const { directory } = edge.machine.machine
  const replicated = () => {
    edge.cut()
    edge.follow(100)
    for (const effect of edge.effects.splice(0))
      if (effect.e === 'changed') directory.refresh(effect.kind, effect.id, effect.members)
    return directory.channels.get(appointment.id)?.members.get(4)
  }
  expect(replicated()).toMatchObject({ role: 'manager', isSelfAppointed: true })
  core.control('channel.setMemberRole', appointment)
  expect(replicated()).toMatchObject({ role: 'manager', isSelfAppointed: undefined })
})
