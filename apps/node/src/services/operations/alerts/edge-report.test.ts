import { expect, test } from 'vitest'
import { testSite } from './site-fixture.ts'

const minuteMs = 60_000

test.each([
  ['is down', { isUp: false }],
  ['is over its quota', { isOverQuota: true }],
])('an alert that ends while the link %s is sent once afterwards, also after a restart', async (_, fault) => {
  const { clock, alerts, link, sentAbout, restartEdge } = testSite()
  Object.assign(link, fault)
  alerts.raise('alert', 'disk', 'The disk is full.')
  alerts.raise('warning', 'slow', 'Writes are slow.')
  await clock.advance(10_000)
  alerts.clear('slow')
  await clock.advance(minuteMs)
  alerts.clear('disk')
  await clock.advance(10 * minuteMs)
  restartEdge()
  await clock.advance(10 * minuteMs)
  Object.assign(link, { isUp: true, isOverQuota: false })
  await clock.advance(minuteMs)
  expect(sentAbout('disk')).toEqual([expect.stringMatching(/^Alert: .*has ended.*The disk is full/s)])
  await clock.advance(10 * minuteMs)
  restartEdge()
  await clock.advance(10 * minuteMs)
  expect(sentAbout('disk').slice(1)).toEqual([expect.stringMatching(/^Resolved/)])
  expect(sentAbout('slow')).toEqual([])
})

test('an alert is kept if the link returns too briefly for the rule', async () => {
  const { clock, alerts, link, sentAbout } = testSite()
  alerts.raise('alert', 'disk', 'The disk is full.')
  for (let flap = 0; flap < 2; flap++) {
    await clock.advance(10_000)
    link.isUp = false
    await clock.advance(10 * minuteMs)
    alerts.clear('disk')
    link.isUp = true
  }
  expect(sentAbout('disk')).toEqual([])
  await clock.advance(minuteMs)
  expect(sentAbout('disk')).toHaveLength(1)
})

test('on a working link, the all-clear is not delayed', async () => {
  const { clock, alerts, sentAbout } = testSite()
  alerts.raise('alert', 'disk', 'The disk is full.')
  await clock.advance(minuteMs)
  alerts.clear('disk')
  await clock.advance(minuteMs)
  expect(sentAbout('disk')).toEqual([expect.stringMatching(/^Alert/), expect.stringMatching(/^Resolved/)])
})
