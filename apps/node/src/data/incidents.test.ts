import { msg } from '@holdfast/api/contract/node-text'
import { expect, test } from 'vitest'
import { JobClock, startJobs } from '../platform/jobs/jobs-fixture.ts'
import { Incidents, incidentLimits, keptFor } from './incidents.ts'
import { testValues } from './node-values-fixture.ts'

const lost = {
  level: 'alert',
  code: 'lost',
  message: (count: number) => msg`Lost: ${count}.`,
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

test('an ongoing incident is shown as such in every process until it ends, and keeps its text', async () => {
  const { clock, start } = node()
  const [main, worker] = [start(), start()]
  const [past, current] = [msg`It was delayed.`, msg`${5} are waiting.`]
  main.incidents.report({
    ...lost,
    level: 'warning',
    message: past,
    ongoing: { level: 'alert', message: current },
  })
  await clock.advance(incidentLimits.syncMs)
  for (const { alerts } of [main, worker])
    expect(alerts.list()).toMatchObject([{ level: 'alert', message: '5 are waiting.', text: current }])
  main.incidents.end(() => true)
  await clock.advance(2 * incidentLimits.syncMs)
  for (const { alerts } of [main, worker])
    expect(alerts.list()).toMatchObject([{ level: 'warning', text: past }])
})

test('a flood of brief incidents does not displace a lasting one', () => {
  const { incidents, alerts } = node().start()
  incidents.report({ ...lost, keepMs: keptFor.untilCleared })
  incidents.report(
    ...Array.from({ length: incidentLimits.incidents }, (_, n) => ({
      ...lost,
      code: `input-delayed:${n}` as const,
    })),
  )
  expect(alerts.list()).toHaveLength(incidentLimits.incidents)
  expect(alerts.list().map(({ code }) => code)).toContain('lost')
})
