import { expect, test, vi } from 'vitest'
import { Alerts } from './alerts.ts'
import { systemClock } from './clock.ts'
import { isTooOld, VersionGuard } from './version-window.ts'

test.each([
  ['0.4.0', '0.6.0', true],
  ['0.4.9', '0.6.0-rc.1', true],
  ['0.5.0-rc.1', '0.6.0', true],
  ['0.5.0', '0.6.0', false],
  ['0.5.0', '0.6.9', false],
  ['0.10.0', '0.12.0', true],
  ['0.9.0', '1.0.0', true],
  ['0.1.0', '0.1.0', false],
  ['0.8.0', '0.6.0', false],
  ['', '0.6.0', false],
])('version "%s" is too old for %s: %s', (version, newer, expected) =>
  expect(isTooOld(version, newer)).toBe(expected),
)

test('a refusal is logged once, and alerts until the node is updated or forgotten', () => {
  const [alerts, error] = [new Alerts(systemClock), vi.fn()]
  const guard = new VersionGuard('0.6.0', alerts, { error })
  const pier =
    'The node pier runs version 0.4.0, which is too old to work with 0.6.0. Update it to 0.5.0 or later first.'
  for (let n = 0; n < 2; n++) expect(guard.check('e_1', { name: 'pier', version: '0.4.0' })).toBe(pier)
  expect(error.mock.calls).toEqual([[pier]])
  const gate = guard.check('e_2', { name: 'gate', version: '0.1.0' })
  expect(alerts.list()).toMatchObject([{ code: 'version-gap', level: 'alert', message: `${pier} ${gate}` }])
  expect(guard.check('e_1', { name: 'pier', version: '0.5.0' })).toBeNull()
  expect(alerts.list()).toMatchObject([{ message: gate }])
  guard.forget('e_2')
  expect(alerts.list()).toEqual([])
})
