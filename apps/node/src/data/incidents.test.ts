import { expect, test } from 'vitest'
import { JobClock, startJobs } from '../platform/jobs/jobs-fixture.ts'
import { Incidents, incidentLimits, keptFor } from './incidents.ts'
import { testValues } from './node-values-fixture.ts'

const lost = {
  level: 'alert',
  code: 'lost',
  message: (count: number) => `Lost: ${count}.`,
  keepMs: keptFor.day,
} as const

function node() {
  const clock = new JobClock()
  const values = testValues(clock)
  const start = () => {
    const { alerts, runner } = startJobs({}, { clock })
    const incidents = new Incidents({ alerts, clock, values })
    runner.start([incidents.job])
    return { incidents, alerts, kill: () => runner.stop([incidents.job]) }
  }
  return { clock, start }
}

test('an incident survives a crash, and is shown for a while also after a long downtime', async () => {
  const { clock, start } = node()
  const first = start()
  first.incidents.report(lost)
  const raised = first.alerts.list()
  await first.kill()
  await clock.advance(keptFor.week)
  const { alerts } = start()
  await clock.advance(incidentLimits.startGraceMs - 1)
  expect(raised).toMatchObject([{ message: 'Lost: 1.' }])
  expect(alerts.list()).toEqual(raised)
  await clock.advance(1)
  expect(alerts.list()).toEqual([])
})

test('the processes of a node keep and clear the incidents of each other', async () => {
  const { clock, start } = node()
  const [main, worker] = [start(), start()]
  worker.incidents.report(lost)
  worker.incidents.report(lost)
  main.incidents.report({ ...lost, code: 'other' })
  await clock.advance(incidentLimits.syncMs)
  expect(
    main.alerts
      .list()
      .map(({ message }) => message)
      .sort(),
  ).toEqual(['Lost: 1.', 'Lost: 2.'])
  main.incidents.clear((code) => code === 'lost')
  await clock.advance(incidentLimits.syncMs)
  expect(worker.alerts.list()).toMatchObject([{ code: 'other' }])
})
