import * as fc from 'fast-check'
import { expect, test } from 'vitest'
import { parseGeneralizedTime } from './generalized-time.ts'
import { isDisabled } from './user-entry.ts'

test.each([
  ['2026030412Z', '2026-03-04T12:00:00Z'],
  ['2026030412.5Z', '2026-03-04T12:30:00Z'],
  ['202603041230,25Z', '2026-03-04T12:30:15Z'],
  ['20260304123015.0Z', '2026-03-04T12:30:15Z'],
  ['20260304123015+02', '2026-03-04T10:30:15Z'],
  ['202603041230-0330', '2026-03-04T16:00:00Z'],
  ['20161231235960Z', '2017-01-01T00:00:00Z'],
  ['000001010000Z', '0000-01-01T00:00:00Z'],
])('the generalized time %s is %s', (text, iso) => {
  expect(parseGeneralizedTime(text)).toBe(Date.parse(iso))
})

test('a generalized time means the same in every zone, and other text is no time', async () => {
  const digits = (ms: number) => new Date(ms).toISOString().replaceAll(/[-:TZ]/g, '')
  const [times, zones] = [fc.integer({ min: 0, max: 2 ** 47 }), fc.integer({ min: -1439, max: 1439 })]
  await fc.assert(
    fc.property(times, zones, (ms, minutes) => {
      const zone = `${minutes < 0 ? '-' : '+'}${digits(Math.abs(minutes) * 60_000).slice(8, 12)}`
      expect(parseGeneralizedTime(digits(ms + minutes * 60_000) + zone)).toBe(ms)
    }),
  )
  expect(['', 'never', '20260304Z', '2026-03-04'].map(parseGeneralizedTime)).toEqual([null, null, null, null])
})

test.each([
  ['pwdEndTime', '20260304120000Z', true],
  ['pwdEndTime', '20260304120001Z', false],
  ['pwdStartTime', '20260304120001Z', true],
  ['pwdStartTime', '20260304120000Z', false],
  ['pwdStartTime', 'soon', false],
  ['pwdAccountLockedTime', '00000101000000Z', true],
  ['pwdAccountLockedTime', '20260304110000Z', false],
  ['krbPrincipalExpiration', '20260304125959+0100', true],
  ['krbPrincipalExpiration', '20380101000000Z', false],
  ['krbPrincipalExpiration', '19700101000000Z', false],
  ['nsAccountLock', 'TRUE', true],
  ['nsAccountLock', 'FALSE', false],
  ['shadowExpire', '20516', true],
  ['shadowExpire', '20517', false],
  ['shadowExpire', '-1', false],
  ['shadowExpire', '0', false],
  ['accountExpires', '9223372036854775807', false],
])('at noon on 2026-03-04, %s: %s disables an account: %s', (attribute, value, expected) => {
  const entry = { dn: '', attributes: new Map([[attribute.toLowerCase(), [Buffer.from(value)]]]) }
  expect(isDisabled(entry, Date.parse('2026-03-04T12:00:00Z'))).toBe(expected)
})
