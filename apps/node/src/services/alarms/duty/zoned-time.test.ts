import { dayOf } from '@holdfast/api/contract/date-text'
import * as fc from 'fast-check'
import { expect, test } from 'vitest'
import { canonicalZone, dayAt, instantOf } from './zoned-time.ts'

test.each([
  ['US/Pacific-New', '2027-07-01T23:00Z', 'America/Los_Angeles'],
  ['Canada/East-Saskatchewan', '2027-07-01T22:00Z', 'America/Regina'],
  ['Systemv/EST5EDT', '2027-07-01T20:00Z', 'SystemV/EST5EDT'],
])('regression: a role in the withdrawn zone %s can be planned and saved', (zone, instant, name) => {
  const day = dayOf('2027-07-01')
  expect(instantOf(day, '16:00', zone)).toBe(Date.parse(instant))
  expect(dayAt(Date.parse(instant), zone)).toBe(day)
  expect(canonicalZone(zone)).toBe(name)
})

test('times around a change of the clocks agree with Temporal', async () => {
  const zones = fc.constantFrom(...Intl.supportedValuesOf('timeZone'))
  await fc.assert(
    fc.property(zones, fc.nat(120), fc.integer({ min: -96, max: 96 }), (zone, months, quarters) => {
      const start = Temporal.PlainDate.from('2025-01-01').add({ months }).toZonedDateTime(zone)
      const wall = (start.getTimeZoneTransition('next') ?? start)
        .toPlainDateTime()
        .add({ minutes: 15 * quarters })
      const expected = wall.toZonedDateTime(zone)
      const time = wall.toPlainTime().toString({ smallestUnit: 'minute' })
      expect(instantOf(dayOf(wall.toPlainDate().toString()), time, zone)).toBe(expected.epochMilliseconds)
      expect(dayAt(expected.epochMilliseconds, zone)).toBe(dayOf(expected.toPlainDate().toString()))
    }),
    { numRuns: 2000 },
  )
})
