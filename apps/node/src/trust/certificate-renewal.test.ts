import { expect, test } from 'vitest'
import { Alerts } from '../platform/alerts.ts'
import { startJobs } from '../platform/jobs/jobs-fixture.ts'
import { createLogger } from '../platform/logger.ts'
import { CertificateRenewal } from './certificate-renewal.ts'
import { TestClock } from './clock-fixture.ts'

function renewal(renew: () => Promise<boolean>, use = () => {}, foreign: string[] = []) {
  const clock = new TestClock()
  const alerts = new Alerts(clock)
  const logger = createLogger({ level: 'silent' })
  const it = new CertificateRenewal({ renew, use, clock, alerts, logger, foreignNames: () => foreign })
  return { it, ...startJobs(it, { alerts }) }
}

test('a failure is listed and raises only the certificate alert, until it ends', async () => {
  let problem: string | null = 'EACCES'
  const { clock, alerts, runner } = renewal(async () => {
    if (problem !== null) throw new Error(problem)
    return false
  })
  for (const next of ['EACCES', 'EACCES', 'ENOSPC', 'ENOSPC', null, 'ENOSPC']) {
    problem = next
    await clock.advance(60_000)
    expect(runner.list()[0]?.error).toBe(next)
    expect(alerts.list().map(({ code }) => code)).toEqual(next === null ? [] : ['certificate'])
  }
})

test('what was made and could not be used is used at the next look', async () => {
  const made = [true, false, false]
  const uses: string[] = []
  const { it, alerts } = renewal(
    async () => made.shift() ?? false,
    () => {
      uses.push('asked')
      if (uses.length === 1) throw new Error('the server is not there yet')
    },
  )
  for (let i = 0; i < 3; i += 1) await it.look()
  expect(uses).toHaveLength(2)
  expect(alerts.list()).toEqual([])
})

test('regression: a look that is under way ends before the part does', async () => {
  const steps: string[] = []
  const { it } = renewal(async () => {
    await new Promise((resolve) => setImmediate(resolve))
    steps.push('looked')
    return false
  })
  void it.look()
  await it.stop()
  steps.push('stopped')
  expect(steps).toEqual(['looked', 'stopped'])
})

test('regression: hundreds of edge nodes that come back at once cost one look, and what came during one another one', async () => {
  let looks = 0
  const { it, clock } = renewal(async () => {
    looks += 1
    if (looks === 1) for (let i = 0; i < 500; i += 1) it.committed.edge()
    return false
  })
  for (let i = 0; i < 500; i += 1) it.committed.edge()
  await clock.advance(0)
  expect(looks).toBe(2)
})
