import { expect, test } from 'vitest'
import { TestLog } from '../../../log/log-fixture.ts'
import { Alerts } from '../../../platform/alerts.ts'
import { SettingsService } from './settings.ts'

test('an invalid stored setting stays in use, and raises an alert until it is saved again', async () => {
  await using log = await TestLog.start()
  const alerts = new Alerts(log.clock)
  const nodeOnly = { folder: { identity: {} } as never, nodeSettings: {} as never }
  const service = new SettingsService({ ...log, ...nodeOnly, alerts })
  await log.control('settings.update', { version: 0, policy: { passwordMinLength: 200 }, facility: null })
  service.start()
  expect(service.get().passwordMinLength).toBe(200)
  expect(alerts.list()).toMatchObject([{ code: 'setting-invalid:policy' }])

  await log.control('settings.update', { version: 1, policy: { passwordMinLength: 20 }, facility: null })
  service.committed.setting?.(['policy'])
  expect(alerts.list()).toEqual([])
})
