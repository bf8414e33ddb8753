import { expect, test } from 'vitest'
import { Incidents } from '../../../data/incidents.ts'
import { testValues } from '../../../data/node-values-fixture.ts'
import { Alerts } from '../../../platform/alerts.ts'
import { JobClock, startJobs } from '../../../platform/jobs/jobs-fixture.ts'
import { Downtime, type DowntimeOptions } from './downtime.ts'

const dayMs = 86_400_000

/** A node that has run for 1 minute. */
async function runningNode() {
  const machineClock = new JobClock()
  const clock = { now: machineClock.now, monotonic: machineClock.monotonic, offMs: 0 }
  const values = testValues(clock)
  const start = (boot: string) => {
    const alerts = new Alerts(clock)
    const incidents = new Incidents({ alerts, clock, values })
    const options = { values, incidents, clock, machineClock, directory: { people: new Map([['p', {}]]) } }
    const part = new Downtime(options as unknown as DowntimeOptions, boot)
    part.start()
    return { part, ...startJobs(part, { clock: machineClock, alerts }) }
  }
  let running = start('first')
  expect(running.alerts.list()).toEqual([])
  await machineClock.advance(60_000)
  return async ({ downMs = 0, isShutdown = false, boot = 'first', stepMs = 0, offMs = 0 }) => {
    await running.stop()
    if (isShutdown) running.part.stop()
    await machineClock.advance(downMs)
    machineClock.epochMs += stepMs
    clock.offMs = offMs
    running = start(boot)
    return running.alerts.list()
  }
}

test.each([
  ['a crash of 150 s', { downMs: 150_000 }, 'for about 150 s, from 2027-01-01 00:01 UTC. Alarms that'],
  ['a crash with an immediate restart', { downMs: 5000 }, null],
  ['a planned reboot', { downMs: 90_000, isShutdown: true, boot: 'second' }, null],
  ['a shutdown over night', { downMs: dayMs / 2, isShutdown: true, boot: 'second' }, 'about 12 h 0 min'],
  ['a restart with a clock that was set', { downMs: 5000, stepMs: dayMs }, null],
  ['a power failure that resets the clock', { boot: 'second', offMs: -400 * dayMs }, 'for an unknown time'],
])('%s', async (_, event, text) => {
  const restart = await runningNode()
  const expected = text === null ? [] : [{ level: 'alert', message: expect.stringContaining(text) }]
  expect(await restart(event)).toMatchObject(expected)
})

test('the next downtime replaces the alert under another code', async () => {
  const restart = await runningNode()
  const [first] = await restart({ downMs: 60_000 })
  expect(first?.code).toBe('node-downtime:20270101T000100Z')
  expect(await restart({ downMs: 60_000 })).toMatchObject([{ code: 'node-downtime:20270101T000200Z' }])
})
