import { once } from 'node:events'
import { setImmediate } from 'node:timers/promises'
import { expect, test } from 'vitest'
import { Job } from '../platform/jobs/job.ts'
import { startJobs } from '../platform/jobs/jobs-fixture.ts'
import { type Part, Parts } from './part.ts'

test('a part that another process has hears nothing here, and its areas are handed on', async () => {
  const heard: string[] = []
  const part = (name: string, more: Partial<Part> = {}): Part => ({
    name,
    hears: { setUp: () => heard.push(name) },
    api: { [name]: {} },
    ...more,
  })
  const parts = new Parts(startJobs({}).runner)
  parts.use(
    [
      part('ca'),
      false,
      part('files', { service: 'files' }),
      part('discovery', { service: 'discovery' }),
      part('presence', { service: 'presence', isEverywhere: true }),
    ],
    ['log', 'files'],
  )
  await parts.tell('setUp')
  expect(heard).toEqual(['ca', 'files', 'presence'])
  expect(Object.keys(parts.api)).toEqual(heard)
  expect([...parts.elsewhere.keys()]).toEqual(['discovery', 'presence'])
})

test('jobs run between the start and the stop of their part, and the stop waits for an aborted run', async () => {
  const events: string[] = []
  const { runner, clock } = startJobs({})
  const run = async (signal: AbortSignal) => {
    events.push('run')
    await once(signal, 'abort')
    await setImmediate()
    events.push('ended')
  }
  const job = (name: string) => new Job({ name, everyMs: 1000, run })
  const parts = new Parts(runner)
  parts.use(
    [
      { name: 'a', jobs: [job('here')], start: () => events.push('start'), stop: () => events.push('stop') },
      { name: 'b', service: 'files', jobs: [job('elsewhere')] },
    ],
    ['auth'],
  )
  await parts.start()
  expect(runner.list().map(({ name }) => name)).toEqual(['here'])
  await clock.advance(1000, { awaitRuns: false })
  await parts.stop()
  await clock.advance(5000)
  expect(events).toEqual(['start', 'run', 'stop', 'ended'])
  expect(runner.list()).toEqual([])
})

test('regression: the audit files stop after a job that was still committing', async () => {
  const events: string[] = []
  const { runner, clock } = startJobs({})
  const run = async (signal: AbortSignal) => {
    await once(signal, 'abort')
    await setImmediate()
    events.push('commit')
  }
  const parts = new Parts(runner)
  const audit = { name: 'audit', outlastsJobs: true, stop: () => events.push('closed') }
  parts.use([audit, { name: 'alerts', jobs: [new Job({ name: 'step', everyMs: 1000, run })] }], ['auth'])
  await parts.start()
  await clock.advance(1000, { awaitRuns: false })
  await parts.stop()
  expect(events).toEqual(['commit', 'closed'])
})

test('all parts hear of revocations before any hears of the entries of the same commit', () => {
  const heard: string[] = []
  const listeners = (name: string) =>
    Object.fromEntries(
      ['entries', 'device', 'any'].map((kind) => [kind, () => heard.push(`${name} ${kind}`)]),
    )
  const parts = new Parts(startJobs({}).runner)
  parts.use(['feed', 'registry'].map((name) => ({ name, committed: listeners(name) })))
  parts.committed({ effects: [{ e: 'entries' }, { e: 'changed', kind: 'device', id: 'd_1' }] } as never)
  expect(heard.slice(0, 4)).toEqual(['feed device', 'registry device', 'feed entries', 'feed any'])
})

test.each([true, false])('a prepared part stops once (started: %s)', async (isStarted) => {
  const events: string[] = []
  const parts = new Parts(startJobs({}).runner)
  parts.use([{ name: 'a', prepare: () => events.push('prepare'), stop: () => events.push('stop') }], ['log'])
  parts.prepare()
  if (isStarted) await parts.start()
  await parts.stop()
  await parts.stop()
  expect(events).toEqual(['prepare', 'stop'])
})
