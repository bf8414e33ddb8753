import { expect, test } from 'vitest'
import { StageTimes } from '../../../log/stage-times.ts'
import { Alerts } from '../../../platform/alerts.ts'
import { Histogram } from '../../../platform/histogram.ts'
import { TestClock } from '../../../trust/clock-fixture.ts'
import { PaceMeter } from './pace.ts'

test('slowness that lasts is an alert that names its cause, and ends when it is over', () => {
  const [acks, log, alerts] = [new Histogram(), { stages: new StageTimes() }, new Alerts(new TestClock())]
  const members = () => [{ name: 'kaldvik-2', answerMs: 400, flushMs: 2 }]
  const meter = new PaceMeter({ acks, log, members, alerts })
  const run = (seconds: number, ms: number) => {
    for (let i = 0; i < seconds; i++) {
      acks.observe(ms + 3)
      log.stages.batch({ wait: 1, log: ms, apply: 1, flush: 1 })
      meter.look()
    }
  }
  run(20, 5)
  expect(meter.latest.stages?.log).toBeCloseTo(5)
  expect(meter.latest.slow).toBeNull()
  run(20, 500)
  expect(alerts.list()).toEqual([])
  run(40, 500)
  expect(alerts.list()).toMatchObject([
    { code: 'slow', level: 'warning', message: 'Storing a message takes 503 ms: kaldvik-2 responds slowly.' },
  ])
  run(60, 5)
  expect(alerts.list()).toEqual([])
})
