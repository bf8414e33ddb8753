import { lineSettings } from '@holdfast/api/contract/edges'
import { expect, test } from 'vitest'
import { startJobs } from '../../platform/jobs/jobs-fixture.ts'
import { LinkUsage } from './link-usage.ts'
import { quotaAlertLimits, quotaAlertsJob } from './quota-alerts.ts'

const { checkMs, holdMs } = quotaAlertLimits
const hourMs = 3_600_000

function startLink(site: string | null) {
  const { clock, alerts, runner } = startJobs({})
  const settings = lineSettings.parse({ hourlyKb: { text: 1, marks: 1, files: 1 } })
  const link = { site, usage: new LinkUsage(clock, () => settings), isClosed: false }
  runner.start([quotaAlertsJob({ alerts, clock }, () => [link])])
  const alertsAfter = async (ms: number) => {
    await clock.advance(ms)
    return alerts.list().map(({ level, code }) => `${level} ${code}`)
  }
  return { link, settings, alertsAfter }
}

test('the alert outlasts a short recovery of the quota', async () => {
  const { link, alertsAfter } = startLink(null)
  link.usage.spend('text', 1023)
  expect(await alertsAfter(checkMs)).toEqual([])
  link.usage.spend('text', 1)
  expect(await alertsAfter(checkMs)).toEqual(['alert link-quota'])
  expect(await alertsAfter(hourMs + holdMs / 2)).toEqual(['alert link-quota'])
  expect(link.usage.isUsedUp('text')).toBe(false)
  expect(await alertsAfter(holdMs)).toEqual([])
})

test('a raised quota clears its alert at once, and a closed link after the hold time', async () => {
  const { link, settings, alertsAfter } = startLink('pier')
  for (const kind of ['text', 'marks', 'files'] as const) link.usage.spend(kind, 1024)
  expect(await alertsAfter(checkMs)).toEqual(['alert link-quota:pier', 'warning link-file-quota:pier'])
  settings.hourlyKb.text = 2
  link.isClosed = true
  expect(await alertsAfter(checkMs)).toEqual(['warning link-file-quota:pier'])
  expect(await alertsAfter(holdMs)).toEqual([])
})
