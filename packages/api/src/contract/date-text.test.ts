import { expect, test } from 'vitest'
import { parseDate, parseTime } from './date-text.ts'
import { type DutyShift, dutyShift } from './duty.ts'
import { shiftWarnings } from './duty-shift-warnings.ts'
import { inEnglish } from './node-text.ts'
import { parseSearchQuery } from './search-query.ts'
import { parseTimeZone, zoneWarningOf } from './time-zone.ts'

test.each([
  '2027-03-01',
  '2027/3/1',
  '20270301',
  '01.03.2027',
  '1 March 2027',
  'Mar 1, 2027',
  '1. März 2027',
  '1 de marzo de 2027',
  'Mon 2027-03-01',
  'Tomorrow',
])('"%s" is 1 March', (text) => expect(parseDate(text, '2027-02-28')).toBe('2027-03-01'))

test.each([
  ['01/03/2027', 'Write 2027-03-01 or 2027-01-03.'],
  ['2027-02-30', 'does not exist'],
  ['30.2.2027', 'does not exist'],
  ['Tue 2027-03-01', 'such as 2027-03-01'],
  ['1.3.27', 'such as 2027-03-01'],
  ['45000', 'such as 2027-03-01'],
])('"%s" is refused with its cause', (text, cause) => expect(() => parseDate(text)).toThrow(cause))

test.each([
  ['2027-03-01 08:00', '2027-03-01T07:00Z'],
  ['1.3.2027, 8:00', '2027-03-01T07:00Z'],
  ['Mar 1, 2027, 8:00:00\u202fPM', '2027-03-01T19:00Z'],
  ['Mar 1, 2027 8pm', '2027-03-01T19:00Z'],
  ['2027-03-01 08:00 (Asia/Tokyo)', '2027-02-28T23:00Z'],
  ['2027-03-01T08:00:00.25-05:00', '2027-03-01T13:00:00.250Z'],
  ['2027-03-01T24:00', '2027-03-01T23:00Z'],
])('"%s" in Berlin is %s', (text, utc) =>
  expect(parseTime(text, 'Europe/Berlin')).toEqual({ at: Date.parse(utc) }),
)

test('the API and the search take the same dates and times', () => {
  const typed = { days: ['mon'], from: '9am', to: '17.30', people: ['a'] }
  expect(dutyShift.parse({ ...typed, rotation: { startsOn: '4.1.2027', everyDays: 7 } })).toMatchObject({
    from: '09:00',
    to: '17:30',
    rotation: { startsOn: '2027-01-04' },
  })
  expect(parseSearchQuery('on:1.3.2027 before:"Mar 2, 2027"')).toMatchObject({
    on: ['2027-03-01'],
    before: ['2027-03-02'],
  })
})

test.each([
  ['EST', 'America/New_York'],
  ['mst', 'America/Denver'],
  ['GMT', 'Europe/London'],
  ['BST', 'means Asia/Dhaka here. Use that name, or another such as Europe/London'],
  ['Etc/GMT+5', 'means UTC-05:00'],
  ['etc/gmt-10', 'means UTC+10:00'],
])('%s gets a warning', (name, text) => expect(zoneWarningOf(name).timeZoneWarning).toContain(text))

test('a warning names the zone that the abbreviation really means', () => {
  for (const name of ['ACT', 'ART', 'AST', 'BST', 'CST', 'ECT', 'IST', 'NST', 'PST', 'SST']) {
    const [, chosen = ''] = /means (\S+) here/.exec(zoneWarningOf(name).timeZoneWarning ?? '') ?? []
    expect(parseTimeZone(chosen)).toBe(parseTimeZone(name))
  }
  for (const name of ['UTC', 'CET', '+02:00', 'Etc/GMT+0', 'America/Panama'])
    expect(zoneWarningOf(name)).toEqual({})
  expect(() => parseTimeZone('EDT')).toThrow('such as America/New_York')
})

test('a shift on the 12-hour clock, and a rotation that skips people, get warnings', () => {
  const shift: DutyShift = {
    days: ['mon', 'tue', 'wed', 'thu', 'fri'],
    from: '06:00',
    to: '06:00',
    people: [...'abcdefg'],
  }
  const warnings = (changes: Partial<DutyShift>) => shiftWarnings({ ...shift, ...changes }).map(inEnglish)
  expect(warnings({ from: '09:00', to: '05:00' })).toEqual([expect.stringContaining('use 09:00-17:00')])
  expect(warnings({ rotation: { startsOn: '2027-01-04', everyDays: 1 } })).toEqual([
    expect.stringContaining(': f, g.'),
  ])
  expect(warnings({ from: '22:00', rotation: { startsOn: '2027-01-04', everyDays: 7 } })).toEqual([])
  expect(warnings({})).toEqual([])
})
