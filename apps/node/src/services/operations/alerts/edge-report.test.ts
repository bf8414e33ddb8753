import { msg } from '@holdfast/api/contract/node-text'
import { expect, test } from 'vitest'
import { testSite } from './site-fixture.ts'

const minuteMs = 60_000

test('an alert that ends while the link is down is sent once afterwards, also after a restart', async () => {
  const { clock, alerts, link, sentAbout, restartEdge } = testSite()
  link.isUp = false
  alerts.raise('alert', 'disk', msg`The disk is full.`)
  alerts.raise('warning', 'slow', msg`Writes are slow.`)
  await clock.advance(10_000)
  alerts.clear('slow')
  await clock.advance(minuteMs)
  alerts.clear('disk')
  await clock.advance(10 * minuteMs)
  restartEdge()
  await clock.advance(10 * minuteMs)
  link.isUp = true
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
  alerts.raise('alert', 'disk', msg`The disk is full.`)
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
  alerts.raise('alert', 'disk', msg`The disk is full.`)
  await clock.advance(minuteMs)
  alerts.clear('disk')
  await clock.advance(minuteMs)
  expect(sentAbout('disk')).toEqual([expect.stringMatching(/^Alert/), expect.stringMatching(/^Resolved/)])
})

test("an edge node's overflow is an alert, hides no alert about the node, and resolves nothing", async () => {
  const { clock, alerts, sentAbout } = testSite()
  alerts.raise('warning', 'slow', msg`Writes are slow.`)
  await clock.advance(minuteMs)
  for (let n = 0; n < 25; n++) alerts.raise('alert', `input-dropped:${n}`, msg`Input was dropped.`)
  alerts.raise('alert', 'disk', msg`The disk is full.`)
  await clock.advance(5 * minuteMs)
  for (const code of ['disk', 'alert-overflow'])
    expect(sentAbout(code)).toEqual([expect.stringMatching(/^Alert/)])
  expect(sentAbout('slow')).toHaveLength(1)
})
