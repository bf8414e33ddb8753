import { alertRuleDefaults } from '@holdfast/api/contract/alerts'
import { expect, test } from 'vitest'
import { idOf, TestMachine } from '../../../../state/machine-fixture.ts'
import { readSetting } from '../../../../state/settings/settings.ts'
import { edgeId, TestEdge } from './replicator-fixture.ts'

/** Only the rule `ar_0` rings in the site's channel. */
function facility(): TestMachine {
  const core = new TestMachine().setUp().populate()
  core.control('edge.invite', {
    id: edgeId,
    name: 'far',
    hash: 'far',
    lifeMs: 9e9,
    channels: [idOf('c', 1)],
    days: null,
  })
  const newSender = { id: idOf('p', 9), name: 'holdfast-alerts' }
  for (const [version, [no, ackWithinMs]] of (
    [
      [1, 60_000],
      [1, null],
      [2, 60_000],
    ] as const
  ).entries()) {
    const target = { kind: 'channel', channel: idOf('c', no) }
    const rule = { ...alertRuleDefaults, id: `ar_${version}`, name: 'Ops', ackWithinMs, target }
    expect(core.control('alert.saveRule', { version, rule, isNew: true, newSender })).toEqual({ value: null })
  }
  return core
}

function alertSettings(edge: TestEdge) {
  edge.follow(100)
  return edge.machine.db.prepare("SELECT key FROM setting WHERE key LIKE 'alerts.%'").pluck().all()
}

test('an edge node gets only its own mutes and the ringing rules of its channels, until they are removed', () => {
  using core = facility()
  using edge = new TestEdge(core)
  expect(alertSettings(edge)).toEqual(['alerts.site'])
  for (const node of ['far', 'node1']) core.control('alert.mute', { node, code: 'disk', minutes: 5 })
  edge.follow(100)
  expect(readSetting(edge.machine.db, 'alerts.site')).toEqual({
    node: 'far',
    senderId: idOf('p', 9),
    rules: [expect.objectContaining({ id: 'ar_0' })],
    mutes: { 'far disk': expect.any(Number) },
  })
  edge.cut()
  core.control('alert.removeRule', { version: 3, id: 'ar_0' })
  expect(alertSettings(edge)).toEqual([])
})
