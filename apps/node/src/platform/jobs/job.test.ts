import { setImmediate } from 'node:timers/promises'
import { HoldfastError } from '@holdfast/api/contract/errors'
import * as fc from 'fast-check'
import { expect, test, vi } from 'vitest'
import { Job, type JobSpec } from './job.ts'
import { startJobs } from './jobs-fixture.ts'

function setUp(spec: Partial<JobSpec> = {}) {
  const world = { leads: true, isReadOnly: false, work: (): unknown => null }
  const runs: number[] = []
  const run = () => {
    runs.push(started.clock.monotonic())
    return world.work()
  }
  const job = new Job({ name: 'sweep', everyMs: 1000, run, ...spec })
  const logger = { debug: vi.fn(), info: vi.fn(), warn: vi.fn() }
  const started = startJobs(
    { jobs: [job] },
    { leads: () => world.leads, isReadOnly: () => world.isReadOnly, logger },
  )
  return { ...started, job, world, runs, logger }
}
const fail = () => {
  throw new Error('the folder is missing')
}
const blocked = { awaitRuns: false }

test('a step of the wall clock does not change the schedule', async () => {
  const { clock, runs, job } = setUp({ runsAtStart: true })
  await clock.advance(1500)
  clock.epochMs -= 86_400_000
  await clock.advance(1500)
  expect(runs).toEqual([0, 1000, 2000, 3000])
  expect(job.status()).toMatchObject({ lastSuccessAt: clock.now(), error: null })
})

test('an hourly job backs off, raises its alert within 2 minutes, and clears it on success', async () => {
  const { clock, runs, world, alerts, job } = setUp({ everyMs: 3_600_000, runsAtStart: true })
  world.work = fail
  await clock.advance(59_000)
  expect(alerts.list()).toEqual([])
  expect(job.status()).toMatchObject({ lastSuccessAt: null, error: 'the folder is missing', failures: 4 })
  await clock.advance(1000)
  expect(alerts.list()).toMatchObject([
    {
      code: 'job-failing:sweep',
      message:
        'The background job "sweep" keeps failing: the folder is missing. Fix the cause; the node retries by itself.',
    },
  ])
  await clock.advance(15_000)
  world.work = () => null
  await clock.advance(600_000)
  expect(runs).toEqual([0, 5000, 15_000, 35_000, 75_000, 135_000])
  expect(alerts.list()).toEqual([])
  expect(job.status()).toMatchObject({ error: null, failures: 0 })
})

test('a frequent job that fails keeps its interval and does not flood the log', async () => {
  const { clock, runs, world, logger } = setUp({ everyMs: 250 })
  world.work = fail
  await clock.advance(250_000)
  expect(runs).toHaveLength(1000)
  expect(logger.warn).toHaveBeenCalledTimes(10)
})

test('a lost quorum is listed as the error, without a second alert', async () => {
  const { clock, world, alerts, job } = setUp()
  world.work = () => Promise.reject(new HoldfastError('no-quorum', 'No quorum.'))
  await clock.advance(300_000)
  expect([job.status().error, alerts.list()]).toEqual(['No quorum.', []])
})

test('a run that never ends raises the alert, unless it waits for a quorum', async () => {
  const { clock, world, alerts, runs } = setUp()
  const run = Promise.withResolvers<void>()
  world.work = () => run.promise
  world.isReadOnly = true
  await clock.advance(500_000, blocked)
  expect(alerts.list()).toEqual([])
  world.isReadOnly = false
  await clock.advance(60_000, blocked)
  expect(runs).toEqual([1000])
  expect(alerts.list()[0]?.message).toContain('has not ended after 60 s')
  run.resolve()
  await setImmediate()
  expect(alerts.list()).toEqual([])
})

test('a former leader stops a leader-only job and withdraws its alert', async () => {
  const { clock, world, alerts, runs, job } = setUp({ leaderOnly: true })
  world.work = fail
  await clock.advance(70_000)
  expect(alerts.list()).toHaveLength(1)
  world.leads = false
  await clock.advance(70_000)
  expect([runs.length, alerts.list()]).toEqual([70, []])
  expect(job.status()).toMatchObject({ isStandby: true, error: null, lastSuccessAt: null })
})

test('wake gathers requests and keeps the backoff; retry skips it', async () => {
  const { clock, world, runs, job } = setUp({ everyMs: 60_000 })
  world.work = fail
  for (let i = 0; i < 10; i++) {
    job.wake(200)
    await clock.advance(100)
  }
  job.retry()
  await clock.advance(0)
  expect(runs).toEqual([200, 1000])
})

test('in any history, runs never overlap, no request is lost, and none begins after the stop', async () => {
  const action = fc.constantFrom('wake', 'retry', 'runNow', 'succeed', 'fail', 1, 5000, 200_000)
  await fc.assert(
    fc.property(fc.array(action, { maxLength: 30 }), async (actions) => {
      const { clock, world, runs, job, stop, alerts } = setUp({ everyMs: 86_400_000 })
      const open: PromiseWithResolvers<void>[] = []
      let runsAtRequest = -1
      world.work = () => open[open.push(Promise.withResolvers()) - 1]?.promise
      for (const each of actions) {
        if (typeof each === 'number') await clock.advance(each, blocked)
        else if (each === 'succeed') open.pop()?.resolve()
        else if (each === 'fail') open.pop()?.reject(new Error('failed'))
        else {
          runsAtRequest = runs.length
          void job[each]()
        }
        await setImmediate()
        expect(open.length).toBeLessThanOrEqual(1)
      }
      world.work = () => null
      open.pop()?.resolve()
      await setImmediate()
      await clock.advance(60_000)
      const count = runs.length
      expect(count).toBeGreaterThan(runsAtRequest)
      expect([job.status().error, alerts.list()]).toEqual([null, []])
      await stop()
      job.retry()
      await job.runNow()
      await clock.advance(2 * 86_400_000)
      expect(runs).toHaveLength(count)
    }),
  )
})
