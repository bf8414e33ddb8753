import type { IncomingMessage } from 'node:http'
import { afterEach, beforeEach, expect, test, vi } from 'vitest'
import { Alerts } from '../../platform/alerts.ts'
import { systemClock } from '../../platform/clock.ts'
import { ScrapeAlert, scrapeAlertMs } from './scrape-alert.ts'

const from = (remoteAddress: string, headers: object = {}) =>
  ({ socket: { remoteAddress }, headers: { host: 'node.test', ...headers } }) as IncomingMessage

function watching(hasToken = false) {
  const alerts = new Alerts(systemClock)
  return { alerts, scrapes: new ScrapeAlert(alerts, hasToken) }
}

beforeEach(() => void vi.useFakeTimers())
afterEach(() => void vi.useRealTimers())

test.each([true, false])(
  'a refused local scraper raises an alert that names the setting (token: %s)',
  (hasToken) => {
    const { alerts, scrapes } = watching(hasToken)
    scrapes.refused(from('::ffff:127.0.0.1'))
    expect(alerts.list()).toMatchObject([
      { level: 'warning', code: 'metrics-refused', message: expect.stringContaining('metricsTokenFile') },
    ])
    scrapes.served(from('192.0.2.7'))
    expect(alerts.list()).toHaveLength(1)
    scrapes.served(from('::1'))
    expect(alerts.list()).toEqual([])
  },
)

test('the alert lasts while refusals continue, and clears when they stop', () => {
  const { alerts, scrapes } = watching()
  for (let round = 0; round < 3; round++) {
    scrapes.refused(from('127.0.0.1'))
    vi.advanceTimersByTime(scrapeAlertMs - 1)
    expect(alerts.list()).toHaveLength(1)
  }
  vi.advanceTimersByTime(1)
  expect(alerts.list()).toEqual([])
})

test('remote clients cannot raise it: directly, through a local proxy, or through a local browser', () => {
  const { alerts, scrapes } = watching()
  scrapes.refused(from('192.0.2.7'))
  scrapes.refused(from('192.0.2.7', { 'x-forwarded-for': '127.0.0.1' }))
  scrapes.refused(from('127.0.0.1', { 'x-forwarded-for': '192.0.2.7' }))
  scrapes.refused(from('127.0.0.1', { forwarded: 'for=192.0.2.7' }))
  scrapes.refused(from('127.0.0.1', { 'sec-fetch-site': 'cross-site' }))
  expect(alerts.list()).toEqual([])
})
