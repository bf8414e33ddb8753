/** A fault that stops delivery notifies within 2 minutes through a default rule. All times are on the test clock. */
import { expect, test } from 'vitest'
import { Job } from '../../../platform/jobs/job.ts'
import { pollMs } from '../../messaging/tokens/outgoing.ts'
import { WebhookAlerts } from '../../messaging/tokens/webhook-alerts.ts'
import { silentLinkMs } from '../../network/edges/link/link-watch.ts'
import { testSite } from './site-fixture.ts'

const deadlineMs = 120_000

test.each([
  ['never ends', Infinity],
  ['fails at once', 0],
  ['fails after a 28 s timeout', 28_000],
  ['fails after a 59 s timeout', 59_000],
])('a job whose run %s', async (_, runMs) => {
  const { clock, runner, sentAbout } = testSite()
  const run = () => new Promise((_done, fail) => clock.after(runMs, () => fail(new Error('No answer.'))))
  runner.start([new Job({ name: 'sweep', everyMs: 20_000, run })])
  await clock.advance(deadlineMs, { awaitRuns: false })
  expect(sentAbout('job-failing:sweep')).toHaveLength(1)
})

test('a stuck webhook', async () => {
  const { clock, alerts, runner, sentAbout } = testSite()
  const webhooks = new WebhookAlerts(alerts, clock)
  const run = () => webhooks.update([{ name: 'pager', waiting: 1, delivered: 0, error: null }])
  runner.start([new Job({ name: 'webhook-backlogs', everyMs: pollMs, run })])
  await clock.advance(deadlineMs)
  expect(sentAbout('webhook-stuck')).toHaveLength(1)
})

test('a link that falls silent', async () => {
  const { clock, link, sentAbout } = testSite()
  await clock.advance(silentLinkMs)
  link.isUp = false
  await clock.advance(deadlineMs - silentLinkMs)
  expect(sentAbout('site-disconnected')).toHaveLength(1)
})

test('a stalled job of a relay', async () => {
  const { clock, runner, sentAbout } = testSite({ isRelay: true })
  runner.start([new Job({ name: 'sweep', everyMs: 20_000, run: () => new Promise(() => {}) })])
  await clock.advance(deadlineMs, { awaitRuns: false })
  expect(sentAbout('job-failing:sweep')).toHaveLength(1)
})
