import { expect, test } from 'vitest'
import { JobClock, startJobs } from '../../../platform/jobs/jobs-fixture.ts'
import { PathTests } from './path-tests.ts'

test('a failed path is tested again once its node is online, at most every 15 s', async () => {
  const clock = new JobClock()
  let runs = 0
  const tests = new PathTests({
    ways: () => [{ to: 'b', port: 'raft', host: 'b.invalid', number: 7446 }],
    door: () => null,
    waiting: () => 0,
    tell: () => void runs++,
    clock,
  })
  const jobs = startJobs({ jobs: [tests.job] }, { clock })
  await tests.test()
  const retries = async (isOnline: boolean) => {
    const before = runs
    await tests.retryFailed(() => isOnline)
    return runs > before
  }
  tests.latest!.paths[0]!.problem = 'connection refused'
  expect(await retries(true)).toBe(false)
  await clock.advance(15_000)
  expect(await retries(false)).toBe(false)
  expect(await retries(true)).toBe(true)
  await clock.advance(15_000)
  expect(await retries(true)).toBe(false)
  await jobs.stop()
})
