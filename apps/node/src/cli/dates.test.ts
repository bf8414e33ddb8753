import { unitMs } from '@holdfast/api/contract/duration'
import { expect, onTestFinished, test, vi } from 'vitest'
import { typedTime } from '../machine/machine-clock.ts'
import { clockTime } from './node/time.ts'
import { age, dateTime } from './output.ts'
import { demandRange, duration, durationIn, lastMoment, moment } from './time-arguments.ts'

test.each([
  '2026-02-32',
  '2026-13-01',
  '2026-00-10',
  '2026-03-01T25:00',
  '2026-03-01T24:01',
  '2026-03-01 14:61',
  '2026-03-01 14:00:61',
])('%s is refused', (text) => {
  for (const parse of [moment, lastMoment]) expect(() => parse(text)).toThrow('does not exist')
})

test.each([
  ['2028-02-29', new Date(2028, 1, 29).getTime()],
  [' 2026-12-26 14:00 ', new Date(2026, 11, 26, 14).getTime()],
  ['2026-12-26T24:00', new Date(2026, 11, 27).getTime()],
  ['2026-12-31T23:30:15.5+05:30', Date.UTC(2026, 11, 31, 18, 0, 15, 500)],
  ['2026-12-26 14:00 UTC', Date.UTC(2026, 11, 26, 14)],
])('"%s" is accepted', (text, at) => expect(moment(text)).toBe(at))

test('a day beyond the end of its month counts into the next month, with a warning', () => {
  const stderr = vi.spyOn(process.stderr, 'write').mockReturnValue(true)
  expect(lastMoment('2099-02-31')).toBe(new Date(2099, 2, 4).getTime() - 1)
  expect(stderr.mock.calls[0]?.[0]).toContain('The date 2099-02-31 does not exist. It is read as 2099-03-03.')
  expect(moment('2026-02-29T10:00')).toBe(new Date(2026, 2, 1, 10).getTime())
  expect(moment('2026-04-31T10:00Z')).toBe(Date.UTC(2026, 4, 1, 10))
})

test('a date with spaces around it still includes its whole day', () => {
  expect(lastMoment('2026-12-26 ')).toBe(new Date(2026, 11, 27).getTime() - 1)
})

test('the other formats of "time set", and the console, refuse impossible days', () => {
  for (const text of ['Feb 30 2027 10:00', '04/31/2027', '2027-02-30T10:00'])
    expect(() => clockTime(text)).toThrow('does not exist')
  expect(clockTime('Thu Dec 31 06:30:29 UTC 2026')).toBe(Date.UTC(2026, 11, 31, 6, 30, 29))
  expect(typedTime('2027-02-30 10:00')).toBeNull()
})

test('a local time that daylight saving time skips moves forward', () => {
  onTestFinished(() => void vi.unstubAllEnvs())
  vi.stubEnv('TZ', 'Europe/Berlin')
  const stderr = vi.spyOn(process.stderr, 'write').mockReturnValue(true)
  expect(moment('2026-03-29T02:30')).toBe(Date.UTC(2026, 2, 29, 1, 30))
  expect(stderr.mock.calls[0]?.[0]).toContain('daylight saving time')
  expect(moment('2026-03-29T02:30Z')).toBe(Date.UTC(2026, 2, 29, 2, 30))
})

test('a reversed range is refused', () => {
  expect(() => demandRange({ from: 2, to: 1 })).toThrow('ends before it begins')
  for (const range of [{ from: 1, to: 1 }, { from: 2 }, {}]) demandRange(range)
})

test.each([
  [clockTime, '01.03.2027 10:00', Date.UTC(2027, 0, 3, 9), 'If you mean 2027-03-01 10:00'],
  [clockTime, '01/03/2027 10:00', Date.UTC(2027, 0, 3, 9), 'Write 2027-03-01 or 2027-01-03'],
  [clockTime, '2027-03-01', Date.UTC(2027, 2, 1), 'is read as 2027-03-01 01:00 local time'],
  [moment, '2027-07-01 10:00 EST', Date.UTC(2027, 6, 1, 15), 'America/New_York'],
  [moment, '2027-10-31 02:30', Date.UTC(2027, 9, 31, 0, 30), 'write 2027-10-31T01:30Z'],
  [duration(unitMs.y), '6m', 360_000, 'use 180d'],
])('an ambiguous value keeps its meaning, with a warning: %#', (parse, text, value, warning) => {
  onTestFinished(() => void vi.unstubAllEnvs())
  vi.stubEnv('TZ', 'Europe/Berlin')
  const stderr = vi.spyOn(process.stderr, 'write').mockReturnValue(true)
  expect(parse(text)).toBe(value)
  expect(stderr.mock.lastCall?.[0]).toContain(warning)
})

test('the command accepts the times and ages that it prints', () => {
  vi.useFakeTimers({ now: Date.UTC(2027, 0, 4, 12, 30, 15) })
  onTestFinished(() => void vi.useRealTimers())
  for (const ageMs of [12_000, 20 * unitMs.m, 3 * unitMs.h, 8 * unitMs.d]) {
    const at = Date.now() - ageMs
    for (const text of [age(at), `${age(at)} ago`, dateTime(at)]) expect(moment(text)).toBe(at)
  }
  expect(durationIn('d', 1, 42)('2w')).toBe(14)
  expect(() => durationIn('d', 1, 42)('36h')).toThrow('whole number of days from 1 to 42')
})
