import type { LogServerProblem } from '@holdfast/api/contract/audit-forwarding'
import { expect, it } from 'vitest'
import { Alerts } from '../../../platform/alerts.ts'
import type { ForwardingProgress } from '../../../state/audit/forwarding.ts'
import { Forwarder, forwardingLimits } from './forwarder.ts'

function setUp(head: number) {
  const state = {
    head,
    nowMs: 0,
    sendMs: 0,
    leads: true,
    isReadOnly: false,
    problem: null as LogServerProblem | null,
    sent: [] as [number, number][],
    saves: [] as ForwardingProgress[],
  }
  const clock = { now: () => state.nowMs, monotonic: () => state.nowMs }
  const alerts = new Alerts(clock)
  const forwarder = new Forwarder({
    clock,
    alerts,
    leads: () => state.leads,
    config: () => ({ version: 1, server: { host: 'logs', port: 6514, ca: null }, eventSeq: 1 }),
    head: () => state.head,
    saved: () => state.saves.at(-1) ?? { position: 0, deliveredAt: null, failure: null },
    save: async (_version, progress) => {
      if (state.isReadOnly) throw new Error('read-only')
      state.saves.push(progress)
    },
    send: async (_server, fromSeq, toSeq) => {
      state.sent.push([fromSeq, toSeq])
      state.nowMs += state.sendMs
      return state.problem
    },
  })
  const run = async (seconds: number) => {
    for (let i = 0; i < seconds; i++) {
      await forwarder.step().catch(() => {})
      state.nowMs += 1000
    }
  }
  return { state, alerts, run }
}

it('sends a backlog in batches, as the leader only, and writes nothing when idle', async () => {
  const { state, run } = setUp(10_005)
  state.leads = false
  await run(5)
  expect(state.sent).toEqual([])
  state.leads = true
  await run(100)
  expect(state.sent).toEqual([
    [1, 10_000],
    [10_001, 10_005],
  ])
  expect(state.saves.map(({ position }) => position)).toEqual([10_000, 10_005])
})

it('repeats a failed batch with backoff, saves the failure once and raises an alert', async () => {
  const { state, alerts, run } = setUp(3)
  state.problem = { code: 'closed', message: 'Closed.' }
  await run(forwardingLimits.alertAfterMs / 1000)
  expect([alerts.list().length, state.saves.length, state.sent.length]).toEqual([0, 1, 6])
  await run(1)
  expect(alerts.list()).toMatchObject([
    { code: 'audit-forwarding', message: expect.stringContaining('Closed.') },
  ])
  state.problem = null
  await run(30)
  expect(new Set(state.sent.map(String))).toEqual(new Set(['1,3']))
  expect(state.saves.at(-1)).toMatchObject({ position: 3, failure: null })
  expect(alerts.list()).toEqual([])
})

it('repeats nothing while the position cannot be saved', async () => {
  const { state, run } = setUp(3)
  state.isReadOnly = true
  await run(5)
  state.isReadOnly = false
  await run(5)
  expect(state.sent).toEqual([[1, 3]])
  expect(state.saves).toMatchObject([{ position: 3 }])
})

it('raises the alert after the second 30 s timeout, which leaves time for a rule', async () => {
  const { state, alerts, run } = setUp(3)
  state.problem = { code: 'closed', message: 'No answer.' }
  state.sendMs = 30_000
  await run(2)
  expect([state.sent.length, alerts.list().map(({ code }) => code)]).toEqual([2, ['audit-forwarding']])
})
