import { impossibleDate } from '@holdfast/api/contract/date-text'
import { expect, onTestFinished, test, vi } from 'vitest'
import { typedTime } from '../machine/machine-clock.ts'
import { demandRange, lastMoment, moment } from './arguments.ts'

test.each([
  '2026-02-32',
  '2026-13-01',
  '2026-00-10',
  '2026-03-01T25:00',
  '2026-03-01T24:01',
  '2026-03-01 14:61',
  '2026-03-01 14:00:60',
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
  for (const text of ['Feb 30 2026 10:00', '04/31/2026'])
    expect(impossibleDate(text)).toContain('does not exist')
  for (const text of ['Thu Dec 31 06:30:29 UTC 2026', '']) expect(impossibleDate(text)).toBeNull()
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
