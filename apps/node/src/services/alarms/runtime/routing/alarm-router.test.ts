import { expect, onTestFinished, test } from 'vitest'
import { idOf, TestMachine } from '../../../../state/machine-fixture.ts'
import { TestClock } from '../../../../trust/clock-fixture.ts'
import { Receipts } from '../../../devices/presence/receipts.ts'
import { AlarmRouter } from './alarm-router.ts'

test('an alarm that was queued on a silent link rings the site as soon as the link counts as down', () => {
  const core = new TestMachine().setUp().populate()
  onTestFinished(() => core[Symbol.dispose]())
  const clock = new TestClock()
  const state = { isLive: true, since: 0 }
  const router = new AlarmRouter({
    ...{ clock, directory: core.machine.directory, remoteCore: { state } },
    // The holder is connected to the core.
    presence: {
      ...{ reachOf: () => (state.isLive ? 'pager' : null), unreachableForMs: () => 0, lagMs: 0 },
      receipts: new Receipts(() => {}),
    },
    roster: {
      ...{ silences: () => [], ringFirst: () => [{}] },
      ...{ upcoming: () => [{ until: Infinity }], holders: () => [2] },
    },
  })
  const alarm = {
    ...{ id: `${idOf('p', 1)} m1`, channelNo: 1, seq: 0, at: clock.now(), ack: { from: 'any' } },
    ...{ state: 'ringing', closed: null, help: [], alarmKey: null, escalates: null },
  }
  const route = (previous) => router.route({ alarm, data: {}, recipients: new Set([2, 4]) }, { previous })
  const first = route(undefined)
  clock.advance(22_000)
  Object.assign(state, { isLive: false, since: clock.now() })
  expect([first.onDuty, route(first).fallback]).toEqual([[2], 'outage'])
})
